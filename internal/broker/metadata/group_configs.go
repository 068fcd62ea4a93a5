package metadata

import "github.com/fakekafka/fakekafka/internal/kafka/config"

// SetGroupConfig sets a config of a group, which need not exist. It runs on the loop.
func (st *Store) SetGroupConfig(group, name, value string) error {
	alter := config.Alteration{Type: config.GroupResource, Name: group, Settings: []config.AlterSetting{{Name: name, Op: config.Set, Value: &value}}}
	if err := st.Configs.IncrementalAlter(st.brokerIDs[0], []config.Alteration{alter}, st.HasTopic, false)[0].Err; err != nil {
		return st.Configs.Catalog().ExplainGroupError(name, err)
	}
	st.RefreshConfigs()
	return nil
}
