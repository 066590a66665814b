#include "server/cluster/node_setup.h"

#include <sys/stat.h>

#include <filesystem>

#include "security/cluster_certificate.h"
#include "txn/node/data_directory.h"

namespace aerolith {

namespace {

constexpr int kIdentityDays = 3650;
constexpr const char* kUnfinishedSetup = "setup.unfinished";

/// Locks the directory, so that no server can start in it during the setup.
Result<std::unique_ptr<DirectoryLock>> hold_directory(Disk& disk, const std::string& path) {
    TRY(DataDirectory::check_format(disk, path));
    if (TRY(disk.exists(path + "/cluster")))
        return error(
                   SqlState::kObjectNotInPrerequisiteState,
                   "data directory \"{}\" already belongs to a cluster node: \"{}/cluster\" exists",
                   path, path)
            .hint("Choose another directory.");
    TRY(disk.create_directories(path));
    std::unique_ptr<DirectoryLock> lock = TRY(disk.try_lock(path + "/lock"));
    if (lock) return lock;
    return error(SqlState::kObjectInUse, "a server is running in data directory \"{}\"", path)
        .hint("Stop the server first.");
}

Status check_empty(Disk& disk, const std::string& path) {
    for (const std::string& name : TRY(disk.list(path))) {
        if (name == "lock" || name == "lost+found" || name == kUnfinishedSetup) continue;
        return error(SqlState::kObjectNotInPrerequisiteState, "directory \"{}\" is not empty", path)
            .hint("Choose a directory that is empty or does not exist yet.");
    }
    return {};
}

Result<CertificatePair> make_or_read_authority(Disk& disk, const NodeSetup& setup) {
    const std::string& directory = setup.authority_directory;
    if (!TRY(disk.exists(directory + "/ca.crt"))) {
        CertificatePair authority = TRY(make_cluster_authority(setup.cluster, kIdentityDays));
        TRY(disk.create_directories(directory));
        TRY(write_certificate(authority, directory + "/ca.crt", directory + "/ca.key"));
        return authority;
    }
    CertificatePair authority = TRY(read_authority(disk, directory));
    const std::string cluster = TRY(cluster_of_authority(authority.certificate_pem));
    if (cluster == setup.cluster) return authority;
    return error(SqlState::kObjectNotInPrerequisiteState,
                 "the certificate authority in \"{}\" belongs to another cluster, \"{}\"",
                 directory, cluster)
        .hint("Choose another directory with --ca.");
}

/// Moves the identity into place in one step, so that an interrupted command can be repeated.
Status write_identity(Disk& disk, const NodeSetup& setup, const CertificatePair& authority,
                      bool founder) {
    const std::string unfinished = setup.data_directory + "/" + kUnfinishedSetup;
    std::error_code ignored;  // the writes below fail if a file remains
    std::filesystem::remove_all(unfinished, ignored);
    const NodeIdentity identity(unfinished);
    CertificatePair pair = TRY(make_node_certificate(authority, setup.node, kIdentityDays));
    TRY(disk.create_directories(identity.directory()));
    TRY(write_certificate(pair, identity.certificate_file(), identity.key_file()));
    TRY(disk.replace_file(identity.authority_file(), authority.certificate_pem));
    TRY(identity.write(disk, {setup.cluster,
                              setup.node,
                              founder,
                              setup.listen,
                              setup.peers,
                              {setup.replication},
                              setup.labels}));
    TRY(disk.rename(identity.directory(), NodeIdentity(setup.data_directory).directory()));
    std::filesystem::remove(unfinished, ignored);
    return disk.sync_directory(setup.data_directory);
}

}  // namespace

Result<CertificatePair> read_authority(Disk& disk, const std::string& directory) {
    CertificatePair authority;
    authority.certificate_pem = TRY(disk.read_file(directory + "/ca.crt"));
    authority.key_pem = TRY(disk.read_file(directory + "/ca.key"));
    return authority;
}

Status set_up_first_node(const NodeSetup& setup) {
    umask(0077);
    Disk& disk = system_disk();
    TRY(check_cluster_name(setup.cluster));
    std::unique_ptr<DirectoryLock> lock = TRY(hold_directory(disk, setup.data_directory));
    if (!TRY(disk.exists(setup.data_directory + "/AEROLITH")))
        TRY(check_empty(disk, setup.data_directory));
    CertificatePair authority = TRY(make_or_read_authority(disk, setup));
    // Two founders with one authority would accept each other as peers, and mix their logs.
    const std::string record = setup.authority_directory + "/founded";
    // This file names the data directory, and remains if the command is interrupted.
    const std::string pending = record + ".unfinished";
    if (TRY(disk.exists(record)) ||
        (TRY(disk.exists(pending)) && TRY(disk.exists(TRY(disk.read_file(pending)) + "/cluster"))))
        return error(SqlState::kObjectNotInPrerequisiteState,
                     "cluster \"{}\" has already been created with the certificate authority in "
                     "\"{}\"",
                     setup.cluster, setup.authority_directory)
            .hint(
                "To add or replace a node, run `aerolith cluster join` with a new node number. For "
                "a new cluster, choose another directory with --ca.");
    TRY(disk.replace_file(pending, std::filesystem::absolute(setup.data_directory).string()));
    TRY(write_identity(disk, setup, authority, true));
    TRY(disk.rename(pending, record));
    return disk.sync_directory(setup.authority_directory);
}

Status set_up_joining_node(NodeSetup& setup) {
    umask(0077);
    Disk& disk = system_disk();
    CertificatePair authority = TRY(read_authority(disk, setup.authority_directory));
    setup.cluster = TRY(cluster_of_authority(authority.certificate_pem));
    if (setup.peers.contains(setup.node))
        return error(SqlState::kInvalidParameterValue, "node {} cannot be its own peer", setup.node)
            .hint("Use --peer to name nodes that are already in the cluster.");
    std::unique_ptr<DirectoryLock> lock = TRY(hold_directory(disk, setup.data_directory));
    TRY(check_empty(disk, setup.data_directory));
    return write_identity(disk, setup, authority, false);
}

}  // namespace aerolith
