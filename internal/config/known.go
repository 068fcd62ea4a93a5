package config

// IsBrokerSetting reports whether Apache Kafka has a broker setting of this name.
func IsBrokerSetting(name string) bool { return brokerDef(name) != nil }
