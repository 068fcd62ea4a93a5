// Types for checking the scripts in assets. The responses are specified in ../api/openapi.yaml.

interface View { node: HTMLElement; update(cluster: Cluster): Promise<void> }

type Partitions = Record<string, number[]>;

interface Cluster {
  brokers: string[]; started_at: string; now: string; paused_clients: string[]; waiting_clients: { group: string; client_id: string }[];
  event_count: number; diagnosis_count: number; memory?: Memory;
  stopped_brokers: number[]; broker_count: number; // only for the page
}
interface Memory { used_bytes: number; capacity_bytes: number; full: boolean }
interface Diagnosis { kind: string; message: string; group: string; topic: string }
interface Broker { id: number; address: string; rack: string; running: boolean; leader_count: number }
interface TimelineEvent { at: string; kind: string; group: string; client_id: string; cause: string; partitions: Partitions; offset?: number }

interface TopicSummary { name: string; internal: boolean; partition_count: number; records: number; bytes: number }
interface Topic extends TopicSummary { replicas: number; partitions: Partition[]; subjects?: { key?: string; value?: string } }
interface Partition { partition: number; leader: number; start_offset: number; stable_offset: number; end_offset: number; records: number; bytes: number; unreplicated?: number }
interface TopicConfig { name: string; value: string; source: string; default: string }
interface RecordPage { records: KafkaRecord[]; next?: string; resume: string; start?: string; count?: number } // the last two are only for the page
interface RecordHeader { key: string; key_base64?: string; value?: string | null; value_base64?: string }
interface KafkaRecord {
  partition: number; offset: number; timestamp: number; headers: RecordHeader[]; uncommitted?: string;
  key?: string | null; key_base64?: string; value?: string | null; value_base64?: string;
  key_schema_id?: number; key_decoded?: string; key_decode_error?: string; key_decode_warning?: string;
  value_schema_id?: number; value_decoded?: string; value_decode_error?: string; value_decode_warning?: string;
}

interface Subjects { url?: string; subjects: Subject[] }
interface Subject { name: string; type: string; compatibility: string; versions: number[] }
interface Schema { version: number; id: number; type: string; schema: string; references: SchemaReference[] }
interface SchemaReference { name: string; subject: string; version: number }

interface GroupSummary { id: string; protocol: string; state: string; epoch: number; member_count: number; lag: number }
interface GroupList { groups: GroupSummary[]; gap: string } // gap is only for the page
interface Group extends GroupSummary {
  assignor: string; members: Member[]; offsets: GroupOffset[]; archived?: string[];
  disconnected: string[]; // only for the page; see pageGroup in ../api/group_page.go
  shared_ids: Record<string, { in_group: boolean; other_groups: string[] | null } | undefined>; // likewise
}
interface Member {
  id: string; client_id: string; instance_id: string; state: string; epoch: number; paused: boolean; owned: Partitions; revoking: Partitions;
  label: string; process_end?: "crashed" | "exited"; active_tasks?: string[]; standby_tasks?: string[];
}
interface GroupOffset { topic: string; partition: number; committed: number | null; end_offset: number; lag: number; owners: string[] }

interface Sessions { sessions: Session[]; clients: ClientFetches[]; cached_partitions: number; evictions: number; forced_evictions: number }
interface Session { id: number; broker: number; client_id: string; epoch: number; last_used: string; partitions: Partitions }
interface ClientFetches { client_id: string; full: number; incremental: number; not_found: number; invalid_epoch: number }

interface Fault { id: number; count: number; rule: FaultRule }
interface FaultRule {
  api?: string; step?: string; action: string; error?: string; delay?: string; times?: number;
  topic?: string; partition?: number; group?: string; client?: string; broker?: number;
}

interface Chart {
  group: string; protocol: string; now: number; truncated: boolean; omitted_lanes: number; members: string[];
  steps: { at: number; text: string }[]; lanes: Lane[]; pauses: Period[]; unread: Period[]; rebalances: Rebalance[]; marks: Mark[];
  skipped: number[]; // only for the page; see Chart.Skipped in ../chart/chart.go
}
interface Span { from: number; to: number }
interface Period extends Span { member: number }
interface Rebalance extends Span { number: number; cause: string; moved: number }
interface Lane { topic: string; partition: number; periods: Period[]; gaps: Span[]; commits: Commit[] }
interface Commit { step: number; at: number; offset: number }
interface Mark { step: number; label: string; fault: boolean; count: number }
