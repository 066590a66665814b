#include "server/http/routes.h"

#include "server/http/tenant_metrics.h"

namespace aerolith {
namespace {

HttpResponse readiness(Instance& instance) {
    const Result<std::string> ready = instance.check_ready();
    return ready.ok() ? HttpResponse{200, "ready\n" + *ready}
                      : HttpResponse{503, ready.error().message() + "\n"};
}

HttpResponse scraped_metrics(Instance& instance) {
    return {200, prometheus_text(node_metrics(instance.parts())),
            "text/plain; version=0.0.4; charset=utf-8"};
}

HttpResponse tenant_metrics(Instance& instance) {
    Result<std::string> text = tenant_metrics_text(instance.parts());
    if (!text.ok()) return {503, std::string(text.error().message()) + "\n"};
    return {200, std::move(*text), "text/plain; version=0.0.4; charset=utf-8"};
}

HttpResponse after_login(Instance& instance, const HttpLogin& login,
                         HttpResponse (*answer)(Instance&)) {
    const Result<bool> allowed =
        login.user.empty() ? Result<bool>(false)
                           : instance.may_monitor(login.user, login.password, login.client_address);
    if (!allowed.ok())
        return {503, "could not check the login: the role catalog could not be read\n"};
    if (*allowed) return answer(instance);
    return {401, "log in with the password of a superuser or of a member of pg_monitor\n"};
}

}  // namespace

std::vector<HttpRoute> http_routes(const std::atomic<Instance*>& instance) {
    const auto when_open = [&instance](HttpResponse (*answer)(Instance&), bool needs_login) {
        return [&instance, answer, needs_login](const HttpLogin& login) {
            Instance* open = instance.load();
            if (!open) return HttpResponse{503, "the database system is starting up\n"};
            return needs_login ? after_login(*open, login, answer) : answer(*open);
        };
    };
    return {
        {"/health",
         [](const HttpLogin&) {
             return HttpResponse{200, "alive\n"};
         }},
        {"/ready", when_open(readiness, false)},
        {"/metrics", when_open(scraped_metrics, false)},
        {"/metrics/tenants", when_open(tenant_metrics, true), true},
    };
}

}  // namespace aerolith
