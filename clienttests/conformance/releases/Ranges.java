import java.io.File;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.Collection;

/** Prints one line per kafka-clients jar: the release, then KEY:MIN-MAX of each API that its brokers serve. */
public final class Ranges {
    private Ranges() {}

    public static void main(String[] jars) throws Exception {
        for (String jar : jars) {
            File file = new File(jar);
            StringBuilder line = new StringBuilder(file.getName().replaceAll("kafka-clients-|\\.jar", ""));
            try (URLClassLoader loader = new URLClassLoader(new URL[] {file.toURI().toURL()})) {
                Class<?> keys = loader.loadClass("org.apache.kafka.common.protocol.ApiKeys");
                for (Object api : keys.getEnumConstants()) {
                    Object type = keys.getField("messageType").get(api);
                    Collection<?> listeners = (Collection<?>) type.getClass().getMethod("listeners").invoke(type);
                    short min = (short) keys.getMethod("oldestVersion").invoke(api);
                    short max = latestStable(keys, api);
                    // BROKER is KRaft mode and ZK_BROKER is ZooKeeper mode.
                    if (min <= max && listeners.stream().anyMatch(l -> l.toString().endsWith("BROKER"))) {
                        line.append(' ').append(keys.getField("id").get(api)).append(':').append(min).append('-').append(max);
                    }
                }
            }
            System.out.println(line);
        }
    }

    private static short latestStable(Class<?> keys, Object api) throws ReflectiveOperationException {
        short max = (short) keys.getMethod("latestVersion").invoke(api);
        Object type = keys.getField("messageType").get(api);
        for (Method m : type.getClass().getMethods()) {
            if (m.getName().equals("latestVersionUnstable") && (boolean) m.invoke(type)) {
                max--;
            }
        }
        return max;
    }
}
