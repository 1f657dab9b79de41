package main

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"encoding/json"
	"fmt"

	"pvelens/tools"
	"pvelens/tools/show"
)

// records are the rows of a list with the columns that were chosen.
type records struct {
	fields []string
	rows   []json.RawMessage
}

// printRecords prints a list as JSON or CSV, with the records in place of its own rows.
func (a *app) printRecords(r show.Tabler) error {
	if a.format != formatCSV {
		r.Head().Fields = nil
		whole, wholeErr := tools.Encode(r)
		own, ownErr := tools.Encode(tools.Items(r))
		chosen, err := tools.Encode(a.records.rows)
		if err = cmp.Or(wholeErr, ownErr, err); err != nil {
			return err
		}
		const key = `"items":`
		return a.printJSON(json.RawMessage(bytes.Replace(whole, append([]byte(key), own...), append([]byte(key), chosen...), 1)))
	}
	lines := [][]string{a.records.fields}
	for _, text := range a.records.rows {
		var row jsonObject
		if err := json.Unmarshal(text, &row); err != nil {
			return fmt.Errorf("convert to CSV: %w", err)
		}
		lines = append(lines, show.Each(a.records.fields, func(name string) string { return csvCell(row[name]) }))
	}
	return csv.NewWriter(a.out).WriteAll(lines)
}

// printCSV prints the chosen columns of a result, or else its own.
func (a *app) printCSV(r show.Tabler) error {
	if a.records != nil {
		return a.printRecords(r)
	}
	return writeCSV(a.out, r)
}
