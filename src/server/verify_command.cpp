#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <filesystem>
#include <fstream>

#include "cluster/commands/checked_commit.h"
#include "cluster/signing/fault_proof.h"
#include "cluster/signing/receipt.h"
#include "replication/ledger/ledger_entry.h"
#include "replication/ledger/ledger_verifier.h"
#include "runtime/disk.h"
#include "security/base64.h"
#include "server/commands.h"
#include "server/report.h"
#include "types/type_info.h"

namespace aerolith {

namespace {

constexpr const char* kVerifyFooter =
    "Works offline and trusts only the cluster's CA certificate, ca.crt. Exits with code 1 if the\n"
    "receipt or proof is not valid.\n"
    "\n"
    "Example, with a receipt obtained in psql after a COMMIT:\n"
    "  psql ... -Atc \"BEGIN; INSERT ...; COMMIT; SELECT aerolith.receipt()\" > receipt.json\n"
    "  aerolith verify receipt.json --ca /srv/prod-ca/ca.crt";

/// The arguments of `aerolith verify`. The strings are file names.
struct VerifyOptions {
    std::string file, authority, since, since_authority;
    std::uint64_t quorum = 1;
};

void print_row(const RowProof& proof, const RowWrite& written) {
    fmt::print(
        "row         \\x{}, in table {} (table name not verified)\n"
        "{}     \\x{}\n"
        "committed   {}\n",
        to_hex(proof.key), proof.table, written.deleted ? "deleted" : "written",
        to_hex(written.row), written.commit.value);
}

Status run_verify_fault(const std::string& json, const std::string& authority) {
    const FaultProof proof = TRY(fault_proof_from_json(json));
    const std::string offence = TRY(verify_fault_proof(proof, authority));
    const Evidence& evidence = proof.evidence;
    fmt::print(
        "The proof is valid: node {} {}.\n"
        "cluster     {}, group {}\n"
        "term        {}\n"
        "signed by   nodes {}\n",
        evidence.accused(), offence, proof.cluster, evidence.group, evidence.first.statement.term,
        fmt::join(evidence.signers(), ", "));
    return {};
}

Status run_verify(const std::string& file, const std::string& authority_file) {
    Disk& disk = system_disk();
    const std::string json = TRY(disk.read_file(file));
    const std::string authority = TRY(disk.read_file(authority_file));
    if (is_fault_proof_json(json)) return run_verify_fault(json, authority);
    const Receipt receipt = TRY(receipt_from_json(json));
    const std::vector<RaftNode> signers = TRY(verify_receipt(receipt, authority));
    fmt::print(
        "The receipt is valid.\n"
        "cluster     {}, group {}\n"
        "entry       {} of the log, term {}{}\n"
        "sha256      {}\n"
        "signed by   nodes {}\n",
        receipt.cluster, receipt.group, receipt.index, receipt.entry.term,
        receipt.data.empty() ? "" : fmt::format(", {} bytes", receipt.data.size()),
        to_hex(bytes_of(receipt.entry.content)), fmt::join(signers, ", "));
    if (const Result<CheckedCommit> commit = CheckedCommit::of_entry(receipt.data);
        commit.ok() && receipt.entry.kind == RaftEntryKind::kCommand)
        fmt::print("author      node {}, role OID {} (as the entry names them)\n",
                   commit->origin.node, commit->author.role);
    if (receipt.row) print_row(*receipt.row, TRY(row_of_receipt(receipt)));
    return {};
}

Result<VerifiedLedger> verify_ledger_file(const std::string& file, const std::string& authority,
                                          LedgerTrust trust) {
    trust.authority = TRY(system_disk().read_file(authority));
    std::ifstream document(file);
    if (!document) return error(SqlState::kUndefinedFile, "could not open file \"{}\"", file);
    return verify_ledger_document(document, trust);
}

std::string ledger_time_text(std::int64_t time) {
    return printed_text(type_oid::kTimestamptz, Datum::of(time), ledger_format());
}

Status print_ledger_entry(std::string_view bytes) {
    const LedgerEntry entry = TRY(LedgerEntry::decode(bytes));
    const std::string values = entry.is_erased ? "erased or withheld" : TRY(entry.fields_as_json());
    const std::string time = ledger_time_text(entry.time());
    fmt::print(
        "entry       {}: {} in table {}\ncommitted   {} by {} in transaction {}\nvalues      {}\n",
        entry.position, entry.operation(), entry.table, time, entry.role, entry.xid, values);
    return {};
}

/// Verifies a ledger checkpoint, proof or export, and prints the facts that it proves.
Status run_verify_ledger(const VerifyOptions& options) {
    LedgerTrust trust;
    if (!options.since.empty()) {
        const std::string& authority =
            options.since_authority.empty() ? options.authority : options.since_authority;
        trust.earlier = TRY(verify_ledger_file(options.since, authority, {})).checkpoint;
    }
    trust.quorum = options.quorum;
    const VerifiedLedger valid = TRY(verify_ledger_file(options.file, options.authority, trust));
    fmt::print(
        "The ledger {} is valid.\nledger      {}\nsize        {} entries\nsigned by   nodes {}\n",
        valid.exported > 0                         ? "export"
        : !valid.included.empty() || trust.earlier ? "proof"
                                                   : "checkpoint",
        base64_encode(bytes_of(valid.checkpoint.ledger)), valid.checkpoint.tree.size,
        fmt::join(valid.signers, ", "));
    if (trust.earlier) fmt::print("unchanged   the first {} entries\n", trust.earlier->tree.size);
    if (valid.first_new_time)
        fmt::print("new since   {}\n", ledger_time_text(*valid.first_new_time));
    if (valid.exported > 0) fmt::print("erased      {} entries\n", valid.erased);
    return valid.included.empty() ? Status() : print_ledger_entry(valid.included);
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
        "verify",
        "Verify a receipt, a ledger proof or the proof of a fault without contacting the cluster");
    command->footer(kVerifyFooter);
    command
        ->add_option("file", options->file,
                     "Receipt, proof from aerolith.evidence, or ledger checkpoint, proof or export")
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
        exit_code = report_outcome(is_about_ledger(*options)
                                       ? run_verify_ledger(*options)
                                       : run_verify(options->file, options->authority));
    });
}

}  // namespace aerolith
