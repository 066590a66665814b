#pragma once

#include <chrono>

#include "cluster/history/history.h"
#include "harness/cluster.h"

namespace aerolith::testing {

/// The scheduled backups and the commit archive of a run, and their comparison with the clients' history.
class ListArchive {
  public:
    explicit ListArchive(std::string binary) : binary_(std::move(binary)) {}

    /// Returns the server options that archive commits, and take a few backups in a run of `seconds`.
    std::vector<std::string> server_options(int seconds) const;
    /// Waits for the first backup. Restore points are after this call.
    void start(Cluster& cluster);
    /// Throws unless the archive restores exactly the final lists, both from the first and from the newest backup.
    /// Then restores earlier times, and adds each to `seen` as a snapshot read of all lists, for history::check().
    /// REQUIRES: the clients have stopped, and `node` is a member.
    void restore_into(history::History& seen, Cluster& cluster, int node) const;

  private:
    std::string location() const { return "file://" + directory_.path(); }
    /// Returns the RESTORE option for a time on the clients' clock.
    std::string until(history::Instant instant) const;
    std::map<history::Key, history::List> restore(const std::string& options) const;

    const std::string binary_;
    const TemporaryDirectory directory_;
    std::string first_backup_;
    history::Instant started_ = 0;
    std::chrono::system_clock::time_point started_wall_;
};

}  // namespace aerolith::testing
