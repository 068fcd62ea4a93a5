// Writes principals.tsv: the principals that Java and Kafka derive from certificate subjects.
//
//   java -cp kafka-clients-4.3.1.jar Principals.java > principals.tsv
//
// Each line has a kind, its inputs and the result. Fields are URL-encoded only where needed.

import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import javax.security.auth.x500.X500Principal;
import org.apache.kafka.common.security.ssl.SslPrincipalMapper;

public class Principals {
    private static final PrintStream OUT = new PrintStream(System.out, true, StandardCharsets.UTF_8);

    private static final String[] NAMES = {
        "CN=svc\\#1,OU=team\\=pay", "CN=svc#1,OU=team=pay", "CN=\\#a", "CN=a\\+b\\<c\\>d\\;e\\\"f\\\\g\\,h",
        "CN=*.example.com,O=AT&T (a/b)'s: x?@_", "CN=\\ \\ a  b\\ \\ ", "CN=\\ ", "CN=a\\00b", "CN=a\\0Ab\\09c",
        "CN=\\0Da\\0Db\\0D", "CN=Zo\\C3\\AB,O=\u65e5\u672c\ud83d\ude00", "CN=a, O=\"Acme, Inc\", C=DE", "OU=b+CN=a,O=c",
        "UID=u,DC=example,DC=com,STREET=s,L=l,ST=t", "EMAILADDRESS=a@example.com,CN=a", "SERIALNUMBER=12,CN=a",
        "1.2.840.113549.1.9.1=#16056140622e63,CN=a", "2.5.4.3=a,2.5.4.12=Dr", "CN=#0c0161",
    };

    // CN values of the types T61String, BMPString, IA5String, GeneralString, UniversalString,
    // NumericString and INTEGER, an empty value, and a PrintableString with other characters.
    private static final String[] VALUES = {
        "1403613d62", "14035a6feb", "1e06005a006f00eb", "1603614062", "1b0161", "1c0400000061", "120131", "020101",
        "0c00", "13032a5f40",
    };

    private static final String[] RULES = {
        "DEFAULT", "RULE:^CN=(.*?),OU=(.*)$/$1@$2/", "RULE:^CN=([^,]*).*$/$1/U", "RULE:^CN=svc#1,.*$/plain/,DEFAULT",
        "RULE:^CN=svc\\\\#(\\d),.*$/svc$1/", "RULE:^.*OU=team\\\\=(.*)$/$1/L", "RULE:.*/all/", "RULE:(.*)/$1x/",
        "RULE:^.*$/all/", "RULE:CN=(.*?)/$1/", "RULE:CN=(.*?)(,.*)?/<$1>/", "RULE:^CN=(.*)$/$10-$2-$0/",
        "RULE:^CN=(?<name>[^,]*).*/${name}\\$\\/\\\\/", "RULE:^(O=x)?CN=(.*)/$1$2/", "RULE:^O=.*/x/ , ,DEFAULT,",
        "RULE:^(C)(N)(=)(.)(.)(.)(.)(.)(.*)(.)$/$10$11/",
    };

    private static final String[] SUBJECTS = {"CN=Alice1", "CN=svc\\#1,OU=team\\=Pay"};

    public static void main(String[] args) {
        for (String name : NAMES) {
            print("name", name, new X500Principal(new X500Principal(name).getEncoded()).getName());
        }
        for (String value : VALUES) {
            String der = wrap("30", wrap("31", wrap("30", "0603550403" + value)));
            print("der", der, new X500Principal(HexFormat.of().parseHex(der)).getName());
        }
        for (String rules : RULES) {
            for (String subject : SUBJECTS) {
                print("rules", rules, subject, map(rules, subject));
            }
        }
    }

    private static String map(String rules, String subject) {
        try {
            return SslPrincipalMapper.fromRules(rules).getName(new X500Principal(subject).getName());
        } catch (IOException e) {
            return "no match";
        }
    }

    private static String wrap(String tag, String hex) {
        return String.format("%s%02x%s", tag, hex.length() / 2, hex);
    }

    private static void print(String... fields) {
        for (int i = 0; i < fields.length; i++) {
            fields[i] = fields[i].replace("\t", "%09").replace("\n", "%0A").replace("\r", "%0D").replaceAll(" $", "%20");
        }
        OUT.println(String.join("\t", fields));
    }
}
