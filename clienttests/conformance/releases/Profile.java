import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.File;
import java.lang.reflect.Field;
import java.net.Socket;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.clients.admin.FeatureMetadata;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Prints the APIs, features and configs of a running broker as tab-separated rows.
 *
 * <p>The arguments are the broker's port and the directory with its jars. The jars supply what
 * DescribeConfigs omits: validators, internal configs and update modes.
 */
public final class Profile {
    private final Admin admin;
    private final ClassLoader jars;

    private Profile(Admin admin, ClassLoader jars) {
        this.admin = admin;
        this.jars = jars;
    }

    public static void main(String[] args) throws Exception {
        List<URL> urls = new ArrayList<>();
        for (File jar : new File(args[1]).listFiles()) {
            urls.add(jar.toURI().toURL());
        }
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + args[0], "default.api.timeout.ms", 180_000));
                URLClassLoader jars = new URLClassLoader(urls.toArray(new URL[0]), ClassLoader.getPlatformClassLoader())) {
            Thread.currentThread().setContextClassLoader(jars);
            admin.createTopics(List.of(new NewTopic("profile", 1, (short) 1))).all().get();
            Profile profile = new Profile(admin, jars);
            printApis(Integer.parseInt(args[0]));
            profile.printFeatures();
            profile.printConfigs();
        }
    }

    /** Sends ApiVersions v0, because Admin does not return the ranges. */
    private static void printApis(int port) throws Exception {
        try (Socket socket = new Socket("127.0.0.1", port)) {
            new DataOutputStream(socket.getOutputStream()).write(new byte[] {0, 0, 0, 10, 0, 18, 0, 0, 0, 0, 0, 1, 0, 0});
            DataInputStream in = new DataInputStream(socket.getInputStream());
            in.skipNBytes(10); // size, correlation ID and error code
            List<String> apis = new ArrayList<>();
            for (int n = in.readInt(); n > 0; n--) {
                apis.add(in.readShort() + ":" + in.readShort() + "-" + in.readShort());
            }
            row("apis", String.join(" ", apis));
        }
    }

    private void printFeatures() throws Exception {
        FeatureMetadata features = admin.describeFeatures().featureMetadata().get();
        new TreeMap<>(features.supportedFeatures()).forEach((name, range) -> {
            var finalized = features.finalizedFeatures().get(name);
            row("feature", name, range.minVersion(), range.maxVersion(), finalized == null ? 0 : finalized.maxVersionLevel());
        });
    }

    private void printConfigs() throws Exception {
        Map<?, ?> modes = (Map<?, ?>) member("dynamicConfigUpdateModes", "kafka.server.DynamicBrokerConfig$", "org.apache.kafka.server.config.DynamicBrokerConfig");
        Map<String, ConfigEntry> live = describe(ConfigResource.Type.BROKER, "1");
        for (Key key : keys(member("configDef", "kafka.server.KafkaConfig"))) {
            ConfigEntry entry = live.get(key.name);
            // The value may come from server.properties. The default is the last synonym.
            String value = entry == null ? key.value : entry.synonyms().stream()
                    .filter(s -> s.source() == ConfigEntry.ConfigSource.DEFAULT_CONFIG && s.name().equals(key.name) && s.value() != null)
                    .map(ConfigEntry.ConfigSynonym::value).findFirst().orElse(key.value);
            row("broker", key.name, key.type, value, key.valid, Objects.toString(modes.get(key.name), "read-only"), key.flags);
        }
        printOwn("topic", describe(ConfigResource.Type.TOPIC, "profile"), "org.apache.kafka.storage.internals.log.LogConfig");
        printOwn("group", describe(ConfigResource.Type.GROUP, "profile"), "org.apache.kafka.coordinator.group.GroupConfig");
    }

    /** Prints the configs of a resource that inherits from the broker, if the broker describes it. */
    private void printOwn(String kind, Map<String, ConfigEntry> live, String definitions) throws Exception {
        if (live.isEmpty()) {
            return;
        }
        Object def = member("CONFIG", definitions);
        for (Key key : keys(def != null ? def : member("CONFIG_DEF", definitions))) {
            ConfigEntry entry = live.get(key.name);
            String source = entry == null || entry.synonyms().isEmpty() ? "" : entry.synonyms().get(0).name();
            row(kind, key.name, key.type, key.value, key.valid, source.equals(key.name) && kind.equals("group") ? "" : source, key.flags);
        }
    }

    private Map<String, ConfigEntry> describe(ConfigResource.Type type, String name) throws InterruptedException {
        ConfigResource resource = new ConfigResource(type, name);
        Map<String, ConfigEntry> entries = new TreeMap<>();
        try {
            admin.describeConfigs(List.of(resource), new DescribeConfigsOptions().includeSynonyms(true))
                    .all().get().get(resource).entries().forEach(e -> entries.put(e.name(), e));
        } catch (ExecutionException e) {
            if (type != ConfigResource.Type.GROUP) {
                throw new IllegalStateException(e);
            }
            System.err.println("no group configs: " + e.getCause());
        }
        return entries;
    }

    private record Key(String name, String type, String value, String valid, String flags) {}

    private List<Key> keys(Object def) throws Exception {
        Class<?> configDef = jars.loadClass("org.apache.kafka.common.config.ConfigDef");
        List<Key> keys = new ArrayList<>();
        for (Object key : new TreeMap<>((Map<?, ?>) configDef.getMethod("configKeys").invoke(def)).values()) {
            Class<?> c = key.getClass();
            Object type = c.getField("type").get(key);
            Object value = c.getField("defaultValue").get(key);
            boolean required = !(boolean) c.getMethod("hasDefault").invoke(key);
            String text = required || value == null ? "<null>"
                    : (String) configDef.getMethod("convertToString", Object.class, type.getClass()).invoke(null, value, type);
            String flags = required ? "required" : c.getField("internalConfig").getBoolean(key) ? "internal" : "";
            keys.add(new Key((String) c.getField("name").get(key), type.toString().toLowerCase(), text,
                    valid(c.getField("validator").get(key)), flags));
        }
        return keys;
    }

    /** Describes a validator. From 4.2, that of a list checks more than its own text says. */
    private static String valid(Object validator) throws IllegalAccessException {
        String text = Objects.toString(validator, "");
        for (Field field : validator == null ? new Field[0] : validator.getClass().getDeclaredFields()) {
            if (field.getName().equals("isEmptyAllowed")) {
                field.setAccessible(true);
                return (text.isEmpty() ? "distinct" : text) + (field.getBoolean(validator) ? "" : " non-empty");
            }
        }
        return text;
    }

    /** Returns a static method's result or a static field from the first class that has it, or null. */
    private Object member(String name, String... classes) throws ReflectiveOperationException {
        for (String className : classes) {
            try {
                Class<?> c = jars.loadClass(className);
                try {
                    return c.getMethod(name).invoke(className.endsWith("$") ? c.getField("MODULE$").get(null) : null); // a Scala object
                } catch (NoSuchMethodException e) {
                    Field field = c.getDeclaredField(name);
                    field.setAccessible(true);
                    return field.get(null);
                }
            } catch (ClassNotFoundException | NoSuchFieldException e) {
                continue; // the member moved between releases
            }
        }
        return null;
    }

    private static void row(Object... columns) {
        System.out.println(String.join("\t", Arrays.stream(columns).map(String::valueOf).toList()).stripTrailing());
    }
}
