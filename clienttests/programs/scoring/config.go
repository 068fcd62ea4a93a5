package main

import (
	"encoding/json"
	"errors"
	"os"
)

type config struct {
	Brokers     []string `json:"brokers"`
	Group       string   `json:"group"`
	InputTopic  string   `json:"input_topic"`
	OutputTopic string   `json:"output_topic"`
}

func loadConfig(path string) (config, error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return config{}, err
	}
	var cfg config
	if err := json.Unmarshal(data, &cfg); err != nil {
		return config{}, err
	}
	if len(cfg.Brokers) == 0 || cfg.Group == "" || cfg.InputTopic == "" || cfg.OutputTopic == "" {
		return config{}, errors.New("brokers, group, input_topic and output_topic are required")
	}
	return cfg, nil
}
