#include "server/first_login.h"

#include <unistd.h>

#include <fstream>

#include "catalog/authority.h"
#include "runtime/disk.h"
#include "security/md5_password.h"
#include "security/scram.h"
#include "security/secure_random.h"
#include "server/log.h"
#include "session/instance_parts.h"

namespace aerolith {

namespace {

std::string first_line_of_file(const std::string& path) {
    std::string line;
    std::getline(std::ifstream(path), line);
    if (line.ends_with('\r')) line.pop_back();
    return line;
}

/// Returns 100 random bits, in characters that need no quoting in a shell or a URL.
std::string random_password() {
    constexpr std::string_view kCharacters = "abcdefghijkmnpqrstuvwxyz23456789";
    static_assert(256 % kCharacters.size() == 0);
    std::string password = secure_random_bytes(20);
    for (char& c : password) c = kCharacters[static_cast<unsigned char>(c) % kCharacters.size()];
    return password;
}

}  // namespace

Result<std::string> read_given_password(const std::string& file) {
    if (file.empty()) return environment_value("AEROLITH_PASSWORD");
    if (access(file.c_str(), R_OK) != 0)
        return error(SqlState::kIoError, "could not read password file \"{}\": {}", file,
                     std::generic_category().message(errno));
    std::string password = first_line_of_file(file);
    if (!password.empty()) return password;
    return error(SqlState::kInvalidPassword, "password file \"{}\" is empty", file)
        .hint("Put the password on its first line.");
}

std::string generated_password_file(const std::string& data_directory) {
    return data_directory + "/initial-password";
}

std::string read_generated_password(const std::string& data_directory) {
    return first_line_of_file(generated_password_file(data_directory));
}

Result<std::string> first_password_verifier(const std::string& given, bool generates,
                                            const std::string& data_directory) {
    if (!given.empty()) return ScramVerifier::from_password(given).print();
    if (!generates) return std::string();
    // An earlier attempt to create the catalog may still commit.
    std::string password = read_generated_password(data_directory);
    if (password.empty()) {
        password = random_password();
        TRY(system_disk().replace_file(generated_password_file(data_directory), password + "\n"));
    }
    return ScramVerifier::from_password(password).print();
}

void check_first_password(Instance& instance, const std::string& given) {
    const Result<CatalogPtr> catalog = instance.parts().catalog(kPostgresDatabase);
    if (!catalog.ok()) return;
    const RoleDescriptor& role = *(*catalog)->role(kBootstrapRole);
    const auto is_outdated = [&](const std::string& password) {
        return !password.empty() && !matches_password(role.password, role.name, password);
    };
    const std::string& directory = instance.options().data_directory;
    if (is_outdated(read_generated_password(directory)))
        (void)system_disk().remove(generated_password_file(directory));
    if (is_outdated(given))
        write_log(Severity::kWarning,
                  fmt::format("the given password is not that of role \"{}\": --password-file and "
                              "AEROLITH_PASSWORD apply only to a new cluster; use ALTER ROLE",
                              role.name));
}

std::string login_instructions(const LocalServer& server, const std::string& password_directory,
                               bool is_password_given, bool shows_password) {
    std::string text = fmt::format("  Connect  {}\n           or {}\n",
                                   psql_command(server.socket_directory, server.port),
                                   tool_command("sql", server));
    if (!server.console_url.empty()) text += fmt::format("  Console  {}\n", server.console_url);
    if (!server.api_url.empty()) text += fmt::format("  API      {}api/v1/\n", server.api_url);
    const std::string password = read_generated_password(password_directory);
    text += "  Log in   user postgres, ";
    if (!password.empty() && shows_password)
        text += "password " + password;
    else if (!password.empty())
        text += "with the password in " + generated_password_file(password_directory);
    else if (is_password_given)
        text += "with the password that was given at the first start";
    else
        text += "with its password; to set one, connect as above and enter \\password";
    return text + fmt::format("\n  Stop     Ctrl-C, or {}\n", tool_command("stop", server));
}

void print_login_instructions(Instance& instance, const LocalServer& server,
                              bool is_password_given) {
    // Other output is usually stored as a log, which must not contain the password.
    const bool is_terminal = isatty(STDOUT_FILENO) != 0;
    if (!is_terminal && instance.parts().setting_files->value("log_destination") == "jsonlog")
        return;
    const std::string text =
        login_instructions(server, server.directory, is_password_given, is_terminal);
    std::printf("\nAerolithDB is ready.\n%s\n", text.c_str());
    std::fflush(stdout);
}

}  // namespace aerolith
