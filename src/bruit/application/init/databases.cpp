#include "bruit/application/init/databases.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <string_view>
#include <vector>

#include "bruit/application/init/shell_text.h"
#include "bruit/basics/excerpt.h"

namespace bruit::application {
namespace {

// The scripts take the user's texts from the variables of the service, so they contain none.
constexpr std::string_view postgresql_user =
    R"sh(PATH=$PATH:$(ls -d /usr/lib/postgresql/*/bin 2> /dev/null | tail -n 1)
run=  # PostgreSQL refuses to run as root.
[ "$(id -u)" != 0 ] || run="setpriv --reuid nobody --regid $(id -g nobody) --clear-groups"
)sh";
constexpr std::string_view postgresql_preparation =
    R"sh(user=${POSTGRES_USER:-postgres} project=$PWD
database=${POSTGRES_DB:-$user}
cd "$BRUIT_DIR"
[ -z "$run" ] || chown nobody .
$run initdb -D data -U "$user" -A trust -E UTF8 --no-locale --no-sync > /dev/null
echo "host all all all trust" >> data/pg_hba.conf
[ "$database" = postgres ] || printf 'create database "%s"\n' "$(printf %s "$database" | sed 's/"/""/g')" |
  $run postgres --single -F -D data postgres > /dev/null
)sh";
constexpr std::string_view postgresql_scripts =
    R"sh($run pg_ctl -sw -D data -o "-F -h localhost -k ''" start
(cd "$project" && PGUSER=$user PGDATABASE=$database psql -qX -h localhost -v ON_ERROR_STOP=1 {})
$run pg_ctl -sw -D data stop
)sh";
constexpr std::string_view postgresql_start = R"sh(cd "$BRUIT_DIR"
exec $run postgres -D data -h 0.0.0.0 -k '' -c shared_buffers=16MB -c max_files_per_process=100 \
  -c recovery_init_sync_method=syncfs)sh";

constexpr std::string_view mysql_options = R"sh(PATH=$PATH:/usr/sbin
set -- --no-defaults --user="$(id -un)" --datadir="$BRUIT_DIR/data" --innodb-use-native-aio=0 \
  --loose-innodb-redo-log-capacity=8M
)sh";
constexpr std::string_view mysql_preparation = R"sh(if mysqld --version | grep -q MariaDB; then
  mariadb-install-db "$@" --skip-test-db
else
  mysqld "$@" --initialize-insecure
fi
)sh";
// The script has passwords, so it lies in $TMPDIR, of which a run keeps nothing.
constexpr std::string_view mysql_start =
    R"sh(text() { printf %s "$1" | sed "s/[\\\\']/&&/g"; }
add_user() { printf "create user if not exists '%s' identified by '%s';\n" "$(text "$1")" "$(text "$2")"; }
database=\`$(printf %s "$MYSQL_DATABASE" | sed 's/`/``/g')\`
{
  add_user root "$MYSQL_ROOT_PASSWORD" && echo "grant all on *.* to root with grant option;"
  [ -z "$MYSQL_DATABASE" ] || printf 'create database if not exists %s;\n' "$database"
  [ -z "$MYSQL_USER" ] || add_user "$MYSQL_USER" "$MYSQL_PASSWORD"
  [ -z "$MYSQL_USER" ] || [ -z "$MYSQL_DATABASE" ] ||
    printf "grant all on %s.* to '%s';\n" "$database" "$(text "$MYSQL_USER")"
} > "$TMPDIR/init.sql"
exec mysqld "$@" --socket="$BRUIT_DIR/mysql.sock" --pid-file="$BRUIT_DIR/mysql.pid" \
  --init-file="$TMPDIR/init.sql" --bind-address=0.0.0.0 --skip-name-resolve --loose-mysqlx=off)sh";

struct ImageUse {
  std::string image;  // without its registry and its tag
  std::vector<std::string> options;
  std::vector<std::string> first_scripts;  // relative to the project, in their order
  ServiceDraft& service;
  ApplicationDraft& draft;

  std::string option_text() const { return options.empty() ? "" : " " + join_words(options); }
  void leave_out_scripts() const {
    for (const std::string& script : first_scripts) {
      draft.left_out.push_back(
          fmt::format("{}: the script {}. Run it in a job, which is a service with once = true.",
                      service.name, workbench::excerpt(script)));
    }
  }
};

bool has_postgresql_program(const std::string& program) {
  std::error_code ignored;
  return is_installed(program) ||
         std::ranges::any_of(std::filesystem::directory_iterator("/usr/lib/postgresql", ignored),
                             [&](const auto& version) {
                               return std::filesystem::exists(version.path() / "bin" / program,
                                                              ignored);
                             });
}

void replace_postgresql(ImageUse& use) {
  std::vector<std::string> files;
  std::erase_if(use.first_scripts, [&](const std::string& script) {
    if (script.ends_with(".sql")) files.insert(files.end(), {"-f", script});
    return script.ends_with(".sql");
  });
  use.service.comment = "This takes the place of the image of PostgreSQL. It accepts any password.";
  use.service.prepare =
      fmt::format("{}{}{}", postgresql_user, postgresql_preparation,
                  files.empty() ? "" : fmt::format(postgresql_scripts, join_words(files)));
  use.service.command =
      fmt::format("{}{}{}\n", postgresql_user, postgresql_start, use.option_text());
  // The server accepts connections a moment before it serves them.
  if (use.service.is_port_known && has_postgresql_program("pg_isready")) {
    use.service.health_check =
        fmt::format("{}\npg_isready -h localhost -U \"${{POSTGRES_USER:-postgres}}\" -d postgres\n",
                    postgresql_user.substr(0, postgresql_user.find('\n')));
  }
  for (const std::string program : {"initdb", "postgres", files.empty() ? "postgres" : "psql"}) {
    if (!has_postgresql_program(program)) use.draft.missing_programs.insert(program);
  }
}

// Each of the two servers refuses options of the other, unless they are marked as loose.
void replace_mysql(ImageUse& use) {
  for (std::string& option : use.options) {
    if (option.starts_with("--") && !option.starts_with("--loose")) option.insert(2, "loose-");
  }
  Variables& variables = use.service.environment;
  for (const std::string name : {"ROOT_PASSWORD", "DATABASE", "USER", "PASSWORD"}) {
    if (variables.contains("MARIADB_" + name))
      variables["MYSQL_" + name] = variables["MARIADB_" + name];
  }
  use.service.comment = "This takes the place of the image of MySQL or MariaDB, and runs either.";
  use.service.prepare = fmt::format("{}{}", mysql_options, mysql_preparation);
  use.service.command = fmt::format("{}{}{}\n", mysql_options, mysql_start, use.option_text());
  if (std::error_code ignored;
      !is_installed("mysqld") && !std::filesystem::exists("/usr/sbin/mysqld", ignored)) {
    use.draft.missing_programs.insert("mysqld");
  }
}

// A file of configuration must be the first argument, and later options override it.
void replace_redis(ImageUse& use) {
  std::string program = use.image + "-server";
  const std::string other = use.image == "redis" ? "valkey-server" : "redis-server";
  if (!is_installed(program) && is_installed(other)) {
    use.draft.left_out.push_back(fmt::format("{}: {}, which is not installed. {} takes its place.",
                                             use.service.name, program, other));
    program = other;
  }
  if (!is_installed(program)) use.draft.missing_programs.insert(program);
  use.service.command =
      fmt::format("exec {}{} --protected-mode no --dir \"$BRUIT_DIR\"", program, use.option_text());
}

struct DatabaseImage {
  std::string_view name;
  std::uint16_t port;
  void (*replace)(ImageUse&);  // null if this machine's programs cannot take its place
  bool creates_data = true;    // at its first start
};
constexpr auto database_images =
    std::to_array<DatabaseImage>({{"postgres", 5432, replace_postgresql},
                                  {"mysql", 3306, replace_mysql},
                                  {"mariadb", 3306, replace_mysql},
                                  {"redis", 6379, replace_redis, false},
                                  {"valkey", 6379, replace_redis, false},
                                  {"postgis", 5432, nullptr},
                                  {"pgvector", 5432, nullptr},
                                  {"timescaledb", 5432, nullptr},
                                  {"mongo", 27017, nullptr}});

// Bitnami's images have the same names, and other variables.
const DatabaseImage* find_database(const std::string& image) {
  std::string name = image.substr(0, image.find('@'));
  name.erase(0, name.rfind('/') + 1);
  name = name.substr(0, name.find(':'));
  const auto database = std::ranges::find(database_images, name, &DatabaseImage::name);
  return database == database_images.end() || image.find("bitnami") < image.size() ? nullptr
                                                                                   : database;
}

// Returns nothing if the words run a client of the image, or a script.
std::optional<std::vector<std::string>> options_of_server(std::vector<std::string> words) {
  constexpr std::array servers{"postgres", "mysqld",       "mariadbd",
                               "mongod",   "redis-server", "valkey-server"};
  if (!words.empty() && std::ranges::contains(servers, words.front())) {
    words.erase(words.begin());
  } else if (!words.empty() && !words.front().starts_with('-') &&
             !words.front().ends_with(".conf")) {
    return std::nullopt;
  }
  return words;
}

void await_usual_port(const DatabaseImage& database, const std::vector<std::string>& options,
                      ServiceDraft& service) {
  const bool may_move_port = std::ranges::any_of(options, [](const std::string& option) {
    return option == "-p" || option.starts_with("port=") || option.starts_with("--port") ||
           option.ends_with(".conf");
  });
  service.is_port_known = !may_move_port && !service.environment.contains("PGPORT");
  if (service.is_port_known) service.awaited_ports = {database.port};
}

// The images run their files in the order of the names.
std::vector<std::string> first_scripts_of(const Container& container,
                                          const std::filesystem::path& project) {
  std::map<std::string, std::string> scripts;
  for (const auto& [path, source] : container.sources) {
    if (path.starts_with(fmt::format("{}/", first_scripts_directory))) {
      scripts[std::filesystem::path(path).filename()] = source;
    }
    if (path != first_scripts_directory) continue;
    std::error_code ignored;
    for (const auto& entry : std::filesystem::directory_iterator(project / source, ignored)) {
      const std::string name = entry.path().filename();
      if (workbench::excerpt(name) == name && !name.starts_with('.')) scripts[name] = source / name;
    }
  }
  std::vector<std::string> ordered;
  ordered.reserve(scripts.size());
  for (const auto& [name, source] : scripts)
    ordered.push_back(source.starts_with('/') ? source : "./" + source);
  return ordered;
}

}  // namespace

bool replace_database_image(const std::string& image, const Container& container,
                            ServiceDraft& service, ApplicationDraft& draft) {
  const DatabaseImage* const database = find_database(image);
  if (database == nullptr || database->replace == nullptr) return false;
  const auto options = options_of_server(container.local_words());
  if (!options) return false;
  ImageUse use{std::string(database->name), *options, first_scripts_of(container, draft.directory),
               service, draft};
  await_usual_port(*database, *options, service);
  database->replace(use);
  use.leave_out_scripts();
  return true;
}

bool prepare_database_image(ServiceDraft& service) {
  workbench::HostImage& image = service.image.value();
  const DatabaseImage* const database = find_database(image.name);
  const auto options = options_of_server(image.command());
  if (database == nullptr || !options) return false;
  await_usual_port(*database, *options, service);
  if (database->creates_data) image.prepares_by_start = true;
  return true;
}

}  // namespace bruit::application
