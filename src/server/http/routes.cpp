#include "server/http/routes.h"

namespace aerolith {
namespace {

constexpr std::string_view kConsolePage =
#include "console_page.inc"
    ;

HttpAnswer readiness(Instance& instance) {
    const Status ready = instance.check_ready();
    return ready.ok() ? HttpAnswer{200, "ready\n"}
                      : HttpAnswer{503, ready.error().message() + "\n"};
}

HttpAnswer scraped_metrics(Instance& instance) {
    return {200, prometheus_text(node_metrics(instance.parts())),
            "text/plain; version=0.0.4; charset=utf-8"};
}

HttpAnswer cluster_status(Instance& instance) {
    return {200, status_json(instance.parts()), "application/json"};
}

}  // namespace

std::vector<HttpRoute> http_routes(const std::atomic<Instance*>& instance) {
    const auto when_open = [&instance](HttpAnswer (*answer)(Instance&)) {
        return [&instance, answer] {
            Instance* open = instance.load();
            return open ? answer(*open) : HttpAnswer{503, "the database system is starting up\n"};
        };
    };
    return {
        {"/",
         [] {
             return HttpAnswer{200, std::string(kConsolePage), "text/html; charset=utf-8"};
         }},
        {"/health",
         [] {
             return HttpAnswer{200, "alive\n"};
         }},
        {"/ready", when_open(readiness)},
        {"/metrics", when_open(scraped_metrics)},
        {"/status.json", when_open(cluster_status), true},
    };
}

}  // namespace aerolith
