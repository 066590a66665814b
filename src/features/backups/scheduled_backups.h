#pragma once

#include "backup/backup_scheduler.h"
#include "session/instance.h"
#include "session/node_hooks.h"

namespace aerolith {

/// Runs a BackupScheduler with the node's settings, and reports the age of the backups. It does not end at stop(), so
/// that the archive also gets the commits of the shutdown.
class ScheduledBackups final : public NodeHooks {
  public:
    explicit ScheduledBackups(Instance::Parts& node);

    void add_metrics(MetricList& list) override;

  private:
    Instance::Parts& node_;
    BackupScheduler scheduler_;
};

}  // namespace aerolith
