#pragma once

#include "session/instance.h"

namespace aerolith {

class MetricList;
class Service;
class SettingFiles;

/// Starts the service that drives the ShareScheduler and supervises the worker pool.
std::unique_ptr<Service> start_scheduler_service(Instance::Parts& node);
/// Passes the settings of admission control to the ShareScheduler.
void configure_admission(const SettingFiles& settings);
/// Adds the metrics of the scheduler's queues and of write throttling.
void add_scheduler_metrics(Instance::Parts& node, MetricList& list);

}  // namespace aerolith
