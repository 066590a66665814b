#pragma once

#include "jobs/durable_job.h"

namespace aerolith {

class MetricList;
struct SessionOptions;

/// A feature's state on a node, and the points at which the node calls it.
class NodeHooks {
  public:
    virtual ~NodeHooks() = default;

    /// Appends the jobs to start to `due`. `stored` lists all stored jobs. One thread calls it periodically on the
    /// leader, or with organizations on every node; see starts_jobs_of().
    /// After an error, the next call must do the remaining work.
    virtual Status add_due_jobs(std::span<const StoredJob> /*stored*/,
                                std::vector<std::unique_ptr<DurableJob>>& /*due*/, CancelToken&) {
        return {};
    }
    /// Must be thread-safe, like the two hooks for logins.
    virtual void add_metrics(MetricList&) {}
    /// Adds gauges whose labels name a role or database, and which are therefore not public.
    virtual void add_tenant_metrics(MetricList&) {}
    /// Returns the outcome that a check of a credential has for the client.
    virtual Status admit_login(const SessionOptions&, Status authenticated) {
        return authenticated;
    }
    /// Called if an authenticated client gets no session.
    virtual void on_rejected_login(const SessionOptions&, const Error&) {}
    /// Called at shutdown while the node still has its part in the cluster. May block for about a second.
    virtual void before_stop() {}
    /// Ends background work. Called at shutdown, after the sessions have been terminated.
    virtual void stop() {}
};

}  // namespace aerolith
