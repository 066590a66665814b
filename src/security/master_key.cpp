#include "security/master_key.h"

#include <fcntl.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <signal.h>
#include <sodium.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <filesystem>
#include <system_error>
#include <thread>

#include "runtime/disk.h"
#include "security/digest.h"
#include "security/file_cipher.h"
#include "security/pkcs11_key.h"

namespace aerolith {
namespace {

/// Applies AES key wrap (RFC 3394) with a key in this process's memory.
class LocalMasterKey final : public MasterKey {
  public:
    static Result<std::unique_ptr<MasterKey>> from_hex(std::string text) {
        auto key = std::make_unique<LocalMasterKey>();
        std::size_t size = 0;
        const int failed = sodium_hex2bin(key->key_, kAesKeyBytes, text.data(), text.size(),
                                          " \r\n", &size, nullptr);
        sodium_memzero(text.data(), text.size());
        if (failed != 0 || size != kAesKeyBytes)
            return Error(SqlState::kConfigFileError, "the master key is not 64 hexadecimal digits")
                .hint("Create a key with \"openssl rand -hex 32\".");
        return std::unique_ptr<MasterKey>(std::move(key));
    }
    ~LocalMasterKey() override { sodium_memzero(key_, sizeof key_); }

    Result<std::string> wrap(std::string data_key) override { return apply(data_key, true); }
    Result<std::string> unwrap(std::string wrapped) override { return apply(wrapped, false); }

  private:
    Result<std::string> apply(std::string_view from, bool wraps) const {
        const std::unique_ptr<EVP_CIPHER_CTX, void (*)(EVP_CIPHER_CTX*)> context(
            EVP_CIPHER_CTX_new(), &EVP_CIPHER_CTX_free);
        std::string to(from.size() + EVP_MAX_BLOCK_LENGTH, '\0');
        int size = 0;
        if (context &&
            EVP_CipherInit_ex2(context.get(), EVP_aes_256_wrap(), key_, nullptr, wraps, nullptr) ==
                1 &&
            EVP_CipherUpdate(context.get(), octets(to), &size, octets(from),
                             static_cast<int>(from.size())) == 1 &&
            size > 0)
            return to.substr(0, static_cast<std::size_t>(size));
        ERR_clear_error();
        return error(SqlState::kConfigFileError, "could not {} a data key",
                     wraps ? "wrap" : "unwrap");
    }

    unsigned char key_[kAesKeyBytes] = {};
};

Error key_command_error(std::string_view cause) {
    return error(SqlState::kConfigFileError, "the master key command failed: {}", cause);
}

/// Starts the shell in its own process group, without the server's files and blocked signals.
Result<pid_t> spawn_key_command(const std::string& command, int output) {
    posix_spawn_file_actions_t actions;
    posix_spawn_file_actions_init(&actions);
    posix_spawn_file_actions_adddup2(&actions, output, STDOUT_FILENO);
    posix_spawn_file_actions_addopen(&actions, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
    posix_spawn_file_actions_addclosefrom_np(&actions, STDERR_FILENO + 1);
    posix_spawnattr_t attributes;
    posix_spawnattr_init(&attributes);
    sigset_t none;
    sigemptyset(&none);
    posix_spawnattr_setsigmask(&attributes, &none);
    posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETPGROUP);
    const char* arguments[] = {"sh", "-c", command.c_str(), nullptr};
    pid_t child = 0;
    const int code = posix_spawn(&child, "/bin/sh", &actions, &attributes,
                                 const_cast<char**>(arguments), environ);
    posix_spawnattr_destroy(&attributes);
    posix_spawn_file_actions_destroy(&actions);
    if (code != 0) return key_command_error(std::generic_category().message(code));
    return child;
}

Status await_key_command(pid_t child) {
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::minutes(1);
    int status = 0;
    while (waitpid(child, &status, WNOHANG) == 0) {
        if (std::chrono::steady_clock::now() > deadline) {
            kill(-child, SIGKILL);
            waitpid(child, &status, 0);
            return key_command_error("timed out");
        }
        std::this_thread::sleep_for(std::chrono::milliseconds(5));
    }
    if (status == 0) return {};
    return key_command_error(WIFEXITED(status) ? fmt::format("exit code {}", WEXITSTATUS(status))
                                               : fmt::format("signal {}", WTERMSIG(status)));
}

/// Runs a shell command that prints a master key, and returns its standard output. Blocks the calling thread. Fails with
/// F0000 if the command fails, or has not ended after a minute.
Result<std::string> run_key_command(const std::string& command) {
    // A key fits in the pipe, so it can be read after the command has ended.
    int ends[2];
    if (pipe2(ends, O_CLOEXEC | O_NONBLOCK) != 0)
        return key_command_error(std::generic_category().message(errno));
    Result<pid_t> child = spawn_key_command(command, ends[1]);
    Status ended = child.ok() ? await_key_command(*child) : Status(child.take_error());
    std::string output(1024, '\0');
    const ssize_t size = read(ends[0], output.data(), output.size());
    output.resize(size > 0 ? static_cast<std::size_t>(size) : 0);
    for (const int end : ends) close(end);
    if (!ended.ok()) return ended.take_error();
    return output;
}

}  // namespace

Result<std::string> read_secret_file(const std::string& path, const std::string& data_directory) {
    namespace fs = std::filesystem;
    std::error_code failure;
    const std::string inside = fs::weakly_canonical(data_directory, failure) / "";
    if (!path.starts_with('/') || fs::weakly_canonical(path, failure).string().starts_with(inside))
        return error(SqlState::kInvalidParameterValue,
                     "key file \"{}\" must have an absolute path outside the data directory", path);
    const auto file = system_disk().open(path, OpenMode::kRead);
    if (!file.ok())
        return error(SqlState::kConfigFileError, "could not read the master key: {}",
                     file.error().message());
    if ((fs::status(path, failure).permissions() & fs::perms::others_all) != fs::perms::none)
        return error(SqlState::kConfigFileError, "key file \"{}\" has world access", path)
            .hint("Restrict the file with \"chmod 600\".");
    std::string text(1024, '\0');
    text.resize(TRY((*file)->pread(text.data(), text.size(), 0)));
    text.resize(std::min(text.size(), text.find_first_of("\r\n")));
    return text;
}

Result<std::unique_ptr<MasterKey>> open_master_key(std::string_view source,
                                                   const std::string& data_directory) {
    const std::string rest(source.substr(source.find(':') + 1));
    if (source.starts_with("file:"))
        return LocalMasterKey::from_hex(TRY(read_secret_file(rest, data_directory)));
    if (source.starts_with("command:")) return LocalMasterKey::from_hex(TRY(run_key_command(rest)));
    if (source.starts_with("pkcs11:")) return open_pkcs11_key(rest, data_directory);
    return Error(SqlState::kInvalidParameterValue, "invalid master key source")
        .hint("A source begins with \"file:\", \"command:\" or \"pkcs11:\".");
}

}  // namespace aerolith
