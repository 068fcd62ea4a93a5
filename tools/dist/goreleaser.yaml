# GoReleaser's configuration. goreleaser.go fills in the double square brackets, and runs GoReleaser
# in a temporary directory that holds the archives' text files.
version: 2
project_name: fakekafka

snapshot:
  version_template: "[[ .Version ]]"

builds:
  - dir: [[ printf "%q" .Root ]]
    main: ./cmd/fakekafka
    targets:
      [[- range .Targets ]]
      - [[ . ]]
      [[- end ]]
    flags: [-trimpath]
    ldflags: ["-s -w -X main.version={{ .Version }}"]
    mod_timestamp: "[[ .Time.Unix ]]"

archives:
  - name_template: "fakekafka_{{ .Version }}_{{ .Os }}_{{ .Arch }}"
    formats: [tar.gz]
    format_overrides:
      - goos: windows
        formats: [zip]
    builds_info: { owner: root, group: root, mode: 0755, mtime: &time "[[ .Time.Format "2006-01-02T15:04:05Z" ]]" }
    files:
      - src: text/*
        strip_parent: true
        info: { owner: root, group: root, mode: 0644, mtime: *time }

checksum:
  disable: true
release:
  disable: true
