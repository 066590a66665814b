#include <CLI/CLI.hpp>

#include "backup/copy_target.h"
#include "backup/decrypt_node.h"
#include "server/commands.h"
#include "server/report.h"

namespace aerolith {
namespace {

struct DecryptOptions {
    std::string data_directory, target, master_key;
};

Status run_decrypt(const DecryptOptions& options) {
    const std::string source = TRY(canonical_directory(options.data_directory));
    const std::string target = TRY(canonical_directory(options.target));
    TRY(decrypt_node(source, target, options.master_key));
    fmt::print(
        "{} is now a plaintext copy of {}.\n"
        "Both are the same node: after you start one of them, never start the other.\n",
        target, source);
    return {};
}

}  // namespace

void add_decrypt_command(CLI::App& app, int& exit_code) {
    auto options = std::make_shared<DecryptOptions>();
    CLI::App* command = app.add_subcommand(
        "decrypt", "Make a plaintext copy of a stopped node's encrypted data directory");
    command->add_option("--data-dir", options->data_directory, "Encrypted data directory")
        ->required();
    command->add_option("--into", options->target, "Directory to create; must not exist")
        ->required();
    command->add_option("--master-key", options->master_key,
                        "Source of the master key (default: the recorded one)");
    command->callback([options, &exit_code] { exit_code = report_outcome(run_decrypt(*options)); });
}

}  // namespace aerolith
