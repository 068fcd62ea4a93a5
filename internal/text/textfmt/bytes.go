package textfmt

import "fmt"

// Bytes returns a size such as "512 bytes", "64 KiB", "178 MiB" or "12.5 GiB".
func Bytes(n int64) string {
	switch {
	case n >= 10<<30:
		return fmt.Sprintf("%.1f GiB", float64(n)/(1<<30))
	case n >= 10<<20, n > 0 && n%(1<<20) == 0:
		return fmt.Sprintf("%d MiB", (n+1<<19)>>20)
	case n >= 10<<10:
		return fmt.Sprintf("%d KiB", (n+1<<9)>>10)
	}
	return Count(int(n), "byte")
}
