package show

import "strings"

// Near finds the names that a mistyped word may have meant, the nearest alone: one
// letter of three may be wrong, missing or too much, and a name may be begun.
func Near(word string, names []string) (near []string) {
	word = strings.ToLower(word)
	begun := (len(word) + 1) / 3
	most := begun
	for _, name := range names {
		n := max(len(word)-len(name), len(name)-len(word)) // the fewest typos there can be
		if n <= most {
			n = typos(word, strings.ToLower(name))
		}
		if len(word) > 2 && strings.HasPrefix(strings.ToLower(name), word) {
			n = min(n, begun)
		}
		if n < most {
			most, near = n, nil
		}
		if n == most {
			near = AppendOnce(near, name)
		}
	}
	return near
}

// DidYouMean asks whether a mistyped word was meant as one of the names; "" where none is
// near.
func DidYouMean(word string, names []string) string {
	near := Near(word, names)
	if len(near) == 0 {
		return ""
	}
	last := len(near) - 1
	return "did you mean " + Join(" or ", strings.Join(near[:last], ", "), near[last]) + "?"
}

// typos counts the letters to change, add, leave out or swap to make b of a.
func typos(a, b string) int {
	rows := make([][]int, len(a)+1)
	for i := range rows {
		rows[i] = make([]int, len(b)+1)
		for j := range rows[i] {
			switch {
			case i*j == 0:
				rows[i][j] = i + j
			case a[i-1] == b[j-1]:
				rows[i][j] = rows[i-1][j-1]
			default:
				rows[i][j] = 1 + min(rows[i-1][j-1], rows[i-1][j], rows[i][j-1])
			}
			if i > 1 && j > 1 && a[i-1] == b[j-2] && a[i-2] == b[j-1] {
				rows[i][j] = min(rows[i][j], rows[i-2][j-2]+1)
			}
		}
	}
	return rows[len(a)][len(b)]
}
