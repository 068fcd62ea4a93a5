# Reads the tables of internal/kafka/config and then the output of Profile.java. Prints the rows that
# differ, and one row "no-KIND" with the names of each kind that the release lacks.
BEGIN { FS = OFS = "\t" }
/^#/ { next }
FILENAME ~ /\.tsv$/ {
  kind = FILENAME
  gsub(/.*\/|\.tsv$/, "", kind)
  base[kind, $1] = $0
  sources[kind, $1] = $5
  names[kind, ++count[kind]] = $1
  next
}
$1 != "broker" && $1 != "topic" && $1 != "group" { print; next }
{
  seen[$1, $2] = 1
  if ($5 ~ /^\[0\.8\.0, /) $5 = "release name"
  if ($5 ~ /^The /) $5 = "" # a sentence instead of a range
  # DescribeConfigs omits the broker configs that have another unit, and those of groups.
  if ($1 != "broker" && ($1, $2) in base) $6 = sources[$1, $2]
  # It also omits internal group configs. Each inherits from the broker config with the prefix "group.".
  if ($1 == "group" && $7 == "internal" && ("broker", "group." $2) in seen) $6 = "group." $2
  sub(/\t+$/, "")
  if ($0 != $1 OFS base[$1, $2]) print
}
END {
  split("broker topic group", kinds, " ")
  for (k = 1; k <= 3; k++) {
    kind = kinds[k]
    absent = ""
    for (i = 1; i <= count[kind]; i++) {
      if (!((kind, names[kind, i]) in seen)) absent = absent " " names[kind, i]
    }
    if (absent != "") print "no-" kind, substr(absent, 2)
  }
}
