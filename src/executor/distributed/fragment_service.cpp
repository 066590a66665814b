#include "executor/distributed/fragment_service.h"

#include "common/fair_share.h"
#include "common/metered.h"
#include "executor/distributed/index_reads.h"
#include "executor/vectors/vector_search.h"
#include "runtime/fiber.h"

namespace aerolith {
namespace {

/// A peer that has more open at once must be leaking them.
constexpr std::size_t kMaxFragments = 4096;

Error no_such_fragment() {
    return Error(SqlState::kProtocolViolation, "requested plan fragment is not open on this node");
}

Error fragment_closed_for_memory() {
    return Error(SqlState::kOutOfMemory, "out of memory")
        .detail(
            "Another node is low on memory, and this role or its group was the largest consumer.")
        .hint("Close cursors, or run fewer statements at once.");
}

template <class Request>
Result<Request> read_request(FieldReader& reader) {
    Request request;
    reader(request);
    TRY(reader.finish());
    return request;
}

}  // namespace

/// Registers a running request, so that the service waits for it before stopping.
class FragmentService::Call {
  public:
    explicit Call(FragmentService& service) : service_(service) {
        std::lock_guard lock(service.mutex_);
        admitted_ = service.host_ && !service.ending_;
        if (admitted_) ++service.calls_;
    }
    ~Call() {
        if (!admitted_) return;
        std::lock_guard lock(service_.mutex_);
        if (--service_.calls_ == 0 && service_.idle_) std::exchange(service_.idle_, nullptr)->set();
    }
    Call(const Call&) = delete;
    Call& operator=(const Call&) = delete;
    bool admitted() const { return admitted_; }

  private:
    FragmentService& service_;
    bool admitted_ = false;
};

void FragmentService::start(FragmentHost host) {
    std::lock_guard lock(mutex_);
    host_.emplace(std::move(host));
}

void FragmentService::end_all() {
    Event idle;
    {
        std::lock_guard lock(mutex_);
        ending_ = true;
        for (auto& [key, run] : runs_) run->cancel();
        if (calls_ > 0)
            idle_ = &idle;
        else
            idle.set();
    }
    wait_uninterrupted(idle);
    std::map<Key, RunPtr> ended;
    std::lock_guard lock(mutex_);
    std::swap(ended, runs_);
    ending_ = false;
}

void FragmentService::stop() {
    end_all();
    std::lock_guard lock(mutex_);
    host_.reset();
    runs_.clear();
}

void FragmentService::close(const std::function<bool(const Key&)>& which) {
    std::vector<RunPtr> closed;
    const Unmetered unmetered;
    std::lock_guard lock(mutex_);
    std::erase_if(closed_for_memory_, which);
    for (auto at = runs_.begin(); at != runs_.end();) {
        if (!which(at->first)) {
            ++at;
            continue;
        }
        at->second->cancel();
        closed.push_back(std::move(at->second));
        at = runs_.erase(at);
    }
    // Freeing their resources can take long, so it is left to a worker.
    if (!closed.empty()) host_->workers.post([closed = std::move(closed)] {});
}

std::set<const ResourceShare*> FragmentService::shares() const {
    std::set<const ResourceShare*> all;
    const std::lock_guard lock(mutex_);
    for (const auto& [key, run] : runs_)
        if (run->share) all.insert(run->share);
    return all;
}

void FragmentService::close_for_memory(const ResourceShare& share) {
    std::vector<RunPtr> closed;
    const std::lock_guard lock(mutex_);
    std::erase_if(runs_, [&](const auto& entry) {
        if (entry.second->share != &share) return false;
        closed_for_memory_.insert(entry.first);
        closed.emplace_back(entry.second)->cancel_for_memory();
        return true;
    });
    if (!closed.empty()) host_->workers.post([closed = std::move(closed)] {});
}

void FragmentService::received(RaftNode from, std::string_view message) {
    FieldReader reader(message);
    std::uint8_t version = 0;
    FragmentRequest kind{};
    TenantId tenant;
    reader(version, kind, tenant);
    if (version != kFragmentVersion) return;
    if (kind == FragmentRequest::kClose) {
        if (const Result<CloseFragment> request = read_request<CloseFragment>(reader); request.ok())
            close([&](const Key& key) { return key == Key(from, request->fragment); });
    } else if (kind == FragmentRequest::kTrace) {
        const Result<TraceFragment> request = read_request<TraceFragment>(reader);
        const std::lock_guard lock(mutex_);
        const auto run = request.ok() ? runs_.find(Key(from, request->fragment)) : runs_.end();
        if (run != runs_.end()) run->second->set_trace(request->parent);
    }
}

void FragmentService::disconnected(RaftNode peer) {
    close([&](const Key& key) { return key.first == peer; });
}

void FragmentService::publish(RaftNode self, std::uint64_t number,
                              std::shared_ptr<ExchangeRows> rows) {
    std::lock_guard lock(mutex_);
    published_[Key(self, number)] = std::move(rows);
}

void FragmentService::withdraw(RaftNode self, std::uint64_t number) {
    std::lock_guard lock(mutex_);
    published_.erase(Key(self, number));
}

Result<std::shared_ptr<ExchangeRows>> FragmentService::exchange_rows(RaftNode owner,
                                                                     std::uint64_t number) const {
    std::lock_guard lock(mutex_);
    const auto own = published_.find(Key(owner, number));
    if (own != published_.end()) return own->second;
    const auto run = runs_.find(Key(owner, number));
    if (closed_for_memory_.contains(Key(owner, number))) return fragment_closed_for_memory();
    if (run == runs_.end()) return no_such_fragment();
    return run->second->exchange_rows();
}

Result<FragmentService::RunPtr> FragmentService::find(RaftNode from, std::uint64_t fragment) const {
    std::lock_guard lock(mutex_);
    auto found = runs_.find(Key(from, fragment));
    if (closed_for_memory_.contains(Key(from, fragment))) return fragment_closed_for_memory();
    if (found == runs_.end()) return no_such_fragment();
    return found->second;
}

Result<std::string> FragmentService::open(RaftNode from, OpenFragment request,
                                          CancelToken& cancel) {
    const Key key(from, request.fragment);
    RunPtr run = TRY(FragmentRun::create(from, std::move(request), *host_, *this));
    if (const Tenant* tenant = running_tenant()) run->share = &tenant->share;
    {
        const Unmetered unmetered;  // the memory watch needs this mutex in order to make room
        std::lock_guard lock(mutex_);
        // A coordinator that gives up sends its cancellation before the close message, so this check catches a close
        // that has already arrived.
        TRY(cancel.check());
        if (ending_ || runs_.size() >= kMaxFragments)
            return Error(
                SqlState::kCannotConnectNow,
                "cannot open plan fragment: the node is stopping or has too many open fragments");
        // Fewer are always below the fair share.
        if (runs_.size() >= kMaxFragments / 4 * 3) {
            const auto own = std::ranges::count_if(
                runs_, [&](const auto& other) { return other.second->share == run->share; });
            if (!is_below_fair_share(static_cast<std::uint64_t>(own), runs_.size(), kMaxFragments))
                return Error(SqlState::kInsufficientResources,
                             "too many plan fragments of this role or its group are open on "
                             "another node")
                    .hint("Close cursors that are no longer needed.");
        }
        if (!runs_.emplace(key, run).second) return no_such_fragment();
    }
    bool threw = false;
    Status prepared = guarded(threw, [&] { return run->prepare(cancel); });
    if (prepared.ok()) return std::string();
    close([&](const Key& of) { return of == key; });
    return prepared.take_error();
}

Result<std::string> FragmentService::called(RaftNode from, std::string_view bytes,
                                            CancelToken& cancel) {
    Call call(*this);
    if (!call.admitted())
        return Error(SqlState::kCannotConnectNow, "node is not accepting plan fragments");
    FieldReader reader(bytes);
    std::uint8_t version = 0;
    FragmentRequest kind{};
    TenantId tenant;
    reader(version, kind, tenant);
    if (version != kFragmentVersion)
        return Error(SqlState::kProtocolViolation,
                     "plan fragment request has an unsupported protocol version");
    Fiber::current()->move_to(host_->workers);
    StatementUse use{cancel};
    if (host_->tenants) use.tenant = host_->tenants->find(tenant);
    return metered(use, [&] { return answer(from, kind, reader, cancel); });
}

Result<std::string> FragmentService::answer_rows(const Key& key, const FragmentRun& run,
                                                 Result<PartRows> rows) {
    if (!rows.ok()) return rows.take_error();
    if (run.has_one_part && rows->last) close([&](const Key& of) { return of == key; });
    return encode_fields(*rows);
}

Result<std::string> FragmentService::answer(RaftNode from, FragmentRequest kind,
                                            FieldReader& reader, CancelToken& cancel) {
    switch (kind) {
        case FragmentRequest::kOpen:
            return open(from, TRY(read_request<OpenFragment>(reader)), cancel);
        case FragmentRequest::kRun: {
            auto request = TRY(read_request<RunPart>(reader));
            if (request.open) TRY(open(from, std::move(*request.open), cancel));
            RunPtr run = TRY(find(from, request.fragment));
            if (request.open) run->has_one_part = true;
            Span span(run->trace(), "fragment", SpanRecord::Kind::kServer);
            if (span.record()) span.record()->attributes = {{"aerolith.part", request.part}};
            Result<PartRows> rows = run->run(request, cancel);
            span.note_outcome(rows);
            return answer_rows({from, request.fragment}, *run, std::move(rows));
        }
        case FragmentRequest::kFetch: {
            auto request = TRY(read_request<FetchRows>(reader));
            RunPtr run = TRY(find(from, request.fragment));
            return answer_rows({from, request.fragment}, *run, run->fetch(request.part));
        }
        case FragmentRequest::kFetchPartition: {
            auto request = TRY(read_request<FetchPartition>(reader));
            const auto rows = TRY(exchange_rows(request.owner, request.fragment));
            return encode_fields(TRY(rows->read(request)));
        }
        case FragmentRequest::kFetchKeys: {
            auto request = TRY(read_request<FetchKeys>(reader));
            const RunPtr run = TRY(find(from, request.fragment));
            return encode_fields(FetchKeysResponse{run->exchange_rows()->keys().encode()});
        }
        case FragmentRequest::kSearchVectors: {
            const auto request = TRY(read_request<SearchVectors>(reader));
            return encode_fields(TRY(serve_vector_search(request, *host_, cancel)));
        }
        case FragmentRequest::kReadIndex:
            return serve_index_read(TRY(read_request<ReadIndex>(reader)), *host_, cancel);
        default:
            return Error(SqlState::kProtocolViolation,
                         "received an unknown plan fragment request from another node");
    }
}

}  // namespace aerolith
