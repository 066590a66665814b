#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <filesystem>
#include <fstream>

#include "cluster/signing/receipt.h"
#include "runtime/disk.h"
#include "server/commands.h"
#include "server/report.h"
#include "server/verify_ledger.h"

namespace aerolith {

namespace {

constexpr const char* kVerifyFooter =
    "Works offline and trusts only the cluster's CA certificate, ca.crt. Exits with code 1 if the\n"
    "receipt is not valid.\n"
    "\n"
    "Example, with a receipt obtained in psql after a COMMIT:\n"
    "  psql ... -Atc \"BEGIN; INSERT ...; COMMIT; SELECT aerolith.receipt()\" > receipt.json\n"
    "  aerolith verify receipt.json --ca /srv/prod-ca/ca.crt";

void print_row(const RowProof& proof, const RowWrite& written) {
    fmt::print(
        "row         \\x{}, in table {} (table name not verified)\n"
        "{}     \\x{}\n"
        "committed   {}\n",
        to_hex(proof.key), proof.table, written.deleted ? "deleted" : "written",
        to_hex(written.row), written.commit.value);
}

Status run_verify(const std::string& receipt_file, const std::string& authority_file) {
    Disk& disk = system_disk();
    const Receipt receipt = TRY(receipt_from_json(TRY(disk.read_file(receipt_file))));
    const std::string authority = TRY(disk.read_file(authority_file));
    const std::vector<RaftNode> signers = TRY(verify_receipt(receipt, authority));
    std::string names;
    for (const RaftNode signer : signers)
        names += (names.empty() ? "" : ", ") + std::to_string(signer);
    fmt::print(
        "The receipt is valid.\n"
        "cluster     {}, group {}\n"
        "entry       {} of the log, term {}{}\n"
        "sha256      {}\n"
        "signed by   nodes {}\n",
        receipt.cluster, receipt.group, receipt.index, receipt.entry.term,
        receipt.data.empty() ? "" : fmt::format(", {} bytes", receipt.data.size()),
        to_hex(bytes_of(receipt.entry.content)), names);
    if (receipt.row) print_row(*receipt.row, TRY(row_of_receipt(receipt)));
    return {};
}

bool is_about_ledger(const VerifyOptions& options) {
    if (!options.since.empty() || options.quorum > 1) return true;
    // Looking into a pipe would consume its start.
    std::error_code ignored;
    std::string word;
    if (std::filesystem::is_regular_file(options.file, ignored))
        std::ifstream(options.file) >> word;
    return word == "aerolith-ledger";
}

}  // namespace

void add_verify_command(CLI::App& app, int& exit_code) {
    auto options = std::make_shared<VerifyOptions>();
    CLI::App* command = app.add_subcommand(
        "verify", "Verify a transaction receipt or a ledger proof without contacting the cluster");
    command->footer(kVerifyFooter);
    command->add_option("file", options->file, "Receipt, or ledger checkpoint, proof or export")
        ->required();
    command->add_option("--ca", options->authority, "CA certificate of the cluster (ca.crt)")
        ->required();
    command->add_option("--since", options->since,
                        "Earlier ledger checkpoint that the file must extend");
    command->add_option("--since-ca", options->since_authority,
                        "CA certificate for --since, if the ledger has moved to another cluster");
    command
        ->add_option("--quorum", options->quorum,
                     "Minimum number of nodes that signed the ledger checkpoint")
        ->check(CLI::PositiveNumber);
    command->callback([options, &exit_code] {
        Status verified = is_about_ledger(*options) ? run_verify_ledger(*options)
                                                    : run_verify(options->file, options->authority);
        if (verified.ok()) return;
        report_failure(verified.error());
        exit_code = 1;
    });
}

}  // namespace aerolith
