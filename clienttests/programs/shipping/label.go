package main

import (
	"cmp"
	_ "embed"
	"encoding/json"
	"errors"
)

//go:embed carriers.json
var carriersJSON []byte

// makeLabel turns a JSON order into a JSON label, or says why it is invalid.
func makeLabel(carriers map[string]string, value []byte) ([]byte, error) {
	var order struct {
		ID      string `json:"id"`
		Country string `json:"country"`
		Grams   int    `json:"grams"`
	}
	if err := json.Unmarshal(value, &order); err != nil {
		return nil, err
	}
	if order.ID == "" || order.Country == "" || order.Grams <= 0 {
		return nil, errors.New("order needs an id, a country and positive grams")
	}
	return json.Marshal(struct {
		Order   string `json:"order"`
		Carrier string `json:"carrier"`
		Grams   int    `json:"grams"`
	}{order.ID, cmp.Or(carriers[order.Country], "FedEx"), order.Grams})
}
