package main

import (
	"encoding/json"
	"errors"
	"net/mail"
)

var planBonus = map[string]int{"pro": 50, "enterprise": 80}

// score turns a JSON signup into a JSON score, or says why it is invalid.
func score(value []byte) ([]byte, error) {
	var signup struct {
		User  string `json:"user"`
		Email string `json:"email"`
		Plan  string `json:"plan"`
	}
	if err := json.Unmarshal(value, &signup); err != nil {
		return nil, err
	}
	if _, err := mail.ParseAddress(signup.Email); err != nil || signup.User == "" {
		return nil, errors.New("signup needs a user and a valid email address")
	}
	return json.Marshal(struct {
		User  string `json:"user"`
		Score int    `json:"score"`
	}{signup.User, 10 + planBonus[signup.Plan]})
}
