#include <sys/stat.h>

#include <CLI/CLI.hpp>

#include "runtime/disk.h"
#include "security/certificate.h"
#include "security/cluster_certificate.h"
#include "server/cluster/node_setup.h"
#include "server/commands.h"
#include "server/report.h"

namespace aerolith {

namespace {

struct CertificateOptions {
    std::string directory = ".";
    CertificateRequest request;
    bool renews = false;
};

struct AuthorityOptions {
    std::string directory = ".";
    std::string cluster;
    int days = 3650;
};

struct NodeCertificateOptions {
    std::string authority_directory;
    std::string directory = ".";
    std::uint64_t node = 0;
    int days = 3650;
    bool renews = false;
};

/// Keeps the existing files until the new ones are completely written.
Status renew_certificate(const CertificatePair& pair, const std::string& certificate,
                         const std::string& key) {
    for (const std::string& file : {certificate, key}) (void)system_disk().remove(file + ".new");
    TRY(write_certificate(pair, certificate + ".new", key + ".new"));
    for (const std::string& file : {certificate, key})
        TRY(system_disk().rename(file + ".new", file));
    return system_disk().sync_directory(key.substr(0, key.rfind('/') + 1));
}

Status make_client_certificate(const CertificateOptions& options) {
    CertificatePair pair = TRY(make_self_signed_certificate(options.request));
    mkdir(options.directory.c_str(), 0755);
    std::string certificate = options.directory + "/server.crt";
    std::string key = options.directory + "/server.key";
    TRY((options.renews ? renew_certificate : write_certificate)(pair, certificate, key));
    fmt::print(
        "certificate  {}\nkey          {}\nSHA-256      {}\n\n"
        "  aerolith start --certificate {} --key {}\n"
        "  psql 'host=localhost port=5433 user=postgres sslmode=verify-full sslrootcert={}'\n",
        certificate, key, pair.fingerprint, certificate, key, certificate);
    return {};
}

Status make_authority(const AuthorityOptions& options) {
    CertificatePair pair = TRY(make_cluster_authority(options.cluster, options.days));
    TRY(system_disk().create_directories(options.directory));
    std::string certificate = options.directory + "/ca.crt";
    std::string key = options.directory + "/ca.key";
    TRY(write_certificate(pair, certificate, key));
    fmt::print(
        "certificate  {}\nkey          {}\nSHA-256      {}\n\n"
        "Anyone who has ca.key can add nodes to the cluster. Do not store it on the nodes.\n"
        "Next, create a certificate for each node:\n"
        "  aerolith cert node --ca {} --node 1 --out DATA/cluster\n",
        certificate, key, pair.fingerprint, options.directory);
    return {};
}

/// Takes the public key from the old certificate, so that the private key can stay on the node.
Status renew_node(const NodeCertificateOptions& options) {
    Disk& disk = system_disk();
    const CertificatePair authority = TRY(read_authority(disk, options.authority_directory));
    const std::string file = options.directory + "/node.crt";
    const NodeCertificate old =
        TRY(read_node_certificate(TRY(disk.read_file(file)), authority.certificate_pem));
    if (old.node != options.node)
        return error(SqlState::kInvalidParameterValue, "\"{}\" is the certificate of node {}", file,
                     old.node);
    TRY(disk.replace_file(file, TRY(certify_node_key(authority, old.node, old.key, options.days))));
    fmt::print("certificate  {}\n", file);
    return {};
}

Status make_node(const NodeCertificateOptions& options) {
    const CertificatePair authority =
        TRY(read_authority(system_disk(), options.authority_directory));
    if (TRY(system_disk().exists(options.directory + "/ca.key")) &&
        TRY(system_disk().read_file(options.directory + "/ca.key")) != authority.key_pem)
        return error(SqlState::kObjectNotInPrerequisiteState,
                     "cannot write to \"{}\": it holds another certificate authority",
                     options.directory)
            .hint("Choose another directory with --out.");
    CertificatePair pair = TRY(make_node_certificate(authority, options.node, options.days));
    TRY(system_disk().create_directories(options.directory));
    std::string certificate = options.directory + "/node.crt";
    std::string key = options.directory + "/node.key";
    TRY(write_certificate(pair, certificate, key));
    TRY(system_disk().replace_file(options.directory + "/ca.crt", authority.certificate_pem));
    fmt::print("certificate  {}\nkey          {}\nauthority    {}/ca.crt\nSHA-256      {}\n",
               certificate, key, options.directory, pair.fingerprint);
    return {};
}

void add_days_option(CLI::App& command, int& days) {
    command.add_option("--days", days, "Validity period of the certificate in days")
        ->check(CLI::Range(1, 3650))
        ->capture_default_str();
}

void add_authority_command(CLI::App& parent, int& exit_code) {
    auto options = std::make_shared<AuthorityOptions>();
    CLI::App* command = parent.add_subcommand(
        "ca", "Create the certificate authority (CA) that authenticates a cluster's nodes");
    command->add_option("--out", options->directory, "Output directory for ca.crt and ca.key")
        ->capture_default_str();
    command->add_option("--cluster", options->cluster, "Name of the cluster")->required();
    add_days_option(*command, options->days);
    command->callback(
        [options, &exit_code] { exit_code = report_outcome(make_authority(*options)); });
}

void add_node_command(CLI::App& parent, int& exit_code) {
    auto options = std::make_shared<NodeCertificateOptions>();
    CLI::App* command = parent.add_subcommand(
        "node", "Create the key and certificate with which a node authenticates to other nodes");
    command
        ->add_option("--ca", options->authority_directory,
                     "Directory that contains the cluster's ca.crt and ca.key")
        ->required();
    command->add_option("--node", options->node, "Node number, starting at 1")
        ->check(CLI::Range(std::uint64_t{1}, std::uint64_t{1} << 32, "number"))
        ->required();
    command
        ->add_option("--out", options->directory,
                     "Output directory for ca.crt, node.crt and node.key; the node reads them from "
                     "DATA/cluster")
        ->capture_default_str();
    add_days_option(*command, options->days);
    command->add_flag("--renew", options->renews,
                      "Replace node.crt in the output directory, and keep its key; a running node "
                      "loads the new certificate");
    command->callback([options, &exit_code] {
        exit_code = report_outcome((options->renews ? renew_node : make_node)(*options));
    });
}

}  // namespace

void add_certificate_command(CLI::App& app, int& exit_code) {
    auto options = std::make_shared<CertificateOptions>();
    CLI::App* command = app.add_subcommand(
        "cert", "Create a self-signed TLS certificate, or the certificates of a cluster");
    command
        ->add_option("--out", options->directory, "Output directory for server.crt and server.key")
        ->capture_default_str();
    command
        ->add_option("--name", options->request.names,
                     "DNS name or IP address that clients connect to; may be repeated")
        ->capture_default_str();
    add_days_option(*command, options->request.days);
    command
        ->add_flag("--renew", options->renews,
                   "Replace existing files; a running server loads the new ones on SIGHUP")
        ->needs("--name");
    add_authority_command(*command, exit_code);
    add_node_command(*command, exit_code);
    command->require_subcommand(0, 1);
    command->callback([command, options, &exit_code] {
        if (!command->get_subcommands().empty()) return;
        options->request.common_name = options->request.names.front();
        exit_code = report_outcome(make_client_certificate(*options));
    });
}

}  // namespace aerolith
