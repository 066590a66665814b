#include "extensions/postgis/libraries/reference_systems.h"

#include <proj.h>
#include <unistd.h>

#include <charconv>
#include <list>
#include <mutex>

#include "common/stop_point.h"
#include "common/unmetered.h"

/// The output of list_systems.cc.
extern const char kPostgisSystems[];

namespace aerolith::postgis {
namespace {

std::string_view take_field(std::string_view& text, char end) {
    const std::string_view field = text.substr(0, text.find(end));
    text.remove_prefix(std::min(text.size(), field.size() + 1));
    return field;
}

template <class T>
T take_number_field(std::string_view& line) {
    const std::string_view field = take_field(line, '\t');
    T number = 0;
    std::from_chars(field.begin(), field.end(), number);
    return number;
}

struct Installation {
    std::string version, data_folders;
};

/// proj_info() rewrites a global structure, so it is called only once.
const Installation& installation() {
    const Unmetered unmetered;
    static const auto* const found = [] {
        const PJ_INFO info = proj_info();
        return new Installation{info.version, info.searchpath};
    }();
    return *found;
}

bool is_data_file(std::string_view path) {
    for (std::string_view rest = installation().data_folders; !rest.empty();)
        if (path.substr(0, path.rfind('/')) == take_field(rest, ':')) return true;
    return false;
}

/// A definition can name a grid or an init file, which must not be an arbitrary file of the server.
const PROJ_FILE_API& data_files() {
    static constexpr auto file = [](PROJ_FILE_HANDLE* handle) {
        return reinterpret_cast<FILE*>(handle);
    };
    static const PROJ_FILE_API api{
        1,
        [](PJ_CONTEXT*, const char* path, PROJ_OPEN_ACCESS access, void*) {
            const bool is_allowed = access == PROJ_OPEN_ACCESS_READ_ONLY && is_data_file(path);
            return reinterpret_cast<PROJ_FILE_HANDLE*>(is_allowed ? std::fopen(path, "rbe")
                                                                  : nullptr);
        },
        [](PJ_CONTEXT*, PROJ_FILE_HANDLE* handle, void* to, std::size_t size, void*) {
            return std::fread(to, 1, size, file(handle));
        },
        [](PJ_CONTEXT*, PROJ_FILE_HANDLE*, const void*, std::size_t, void*) {
            return std::size_t{0};
        },
        [](PJ_CONTEXT*, PROJ_FILE_HANDLE* handle, long long offset, int whence, void*) -> int {
            return fseeko(file(handle), offset, whence) == 0;
        },
        [](PJ_CONTEXT*, PROJ_FILE_HANDLE* handle, void*) -> unsigned long long {
            return static_cast<unsigned long long>(ftello(file(handle)));
        },
        [](PJ_CONTEXT*, PROJ_FILE_HANDLE* handle, void*) { std::fclose(file(handle)); },
        [](PJ_CONTEXT*, const char* path, void*) -> int {
            return is_data_file(path) && access(path, R_OK) == 0;
        },
        [](PJ_CONTEXT*, const char*, void*) { return 0; },
        [](PJ_CONTEXT*, const char*, void*) { return 0; },
        [](PJ_CONTEXT*, const char*, const char*, void*) { return 0; }};
    return api;
}

/// One thread at a time may use a transformation. PROJ holds locks, so its calls must run under Unmetered.
class Transformation {
  public:
    Transformation(std::string from, std::string to)
        : from_(std::move(from)), to_(std::move(to)), context_(proj_context_create()) {
        proj_log_level(context_, PJ_LOG_NONE);
        proj_context_set_fileapi(context_, &data_files(), nullptr);
        proj_context_set_enable_network(context_, 0);
        if (PJ* official = proj_create_crs_to_crs(context_, from_.c_str(), to_.c_str(), nullptr)) {
            operation_ = proj_normalize_for_visualization(context_, official);
            if (operation_)
                proj_destroy(official);
            else
                operation_ = official;
        }
    }
    Transformation(const Transformation&) = delete;
    ~Transformation() {
        proj_destroy(operation_);
        proj_context_destroy(context_);
    }

    bool is_valid() const { return operation_ != nullptr; }
    bool converts(const std::string& from, const std::string& to) const {
        return from == from_ && to == to_;
    }

    void apply(std::span<Position> positions, bool has_z) {
        for (Position& position : positions) {
            proj_errno_reset(operation_);
            const PJ_XYZT result =
                proj_trans(operation_, PJ_FWD, {{position.x, position.y, position.z, HUGE_VAL}})
                    .xyzt;
            if (const int code = proj_errno(operation_))
                fail("could not transform the point ({} {}): {}", position.x, position.y,
                     proj_context_errno_string(context_, code));
            position = {result.x, result.y, has_z ? result.z : 0, position.m};
        }
    }

  private:
    const std::string from_, to_;
    PJ_CONTEXT* const context_;
    PJ* operation_ = nullptr;
};

/// Borrows a transformation from a cache of the process, because creating one can take 50 ms.
class BorrowedTransformation {
  public:
    BorrowedTransformation(const std::string& from, const std::string& to) {
        const Unmetered unmetered;
        {
            const std::lock_guard lock(cache().mutex);
            auto& idle = cache().idle;
            const auto found = std::ranges::find_if(
                idle, [&](const Transformation& each) { return each.converts(from, to); });
            if (found != idle.end()) own_.splice(own_.end(), idle, found);
        }
        if (own_.empty() && !own_.emplace_back(from, to).is_valid())
            fail("could not find a transformation from \"{}\" to \"{}\"", from, to);
    }
    BorrowedTransformation(const BorrowedTransformation&) = delete;
    ~BorrowedTransformation() {
        constexpr std::size_t kMaxIdle = 64;
        const std::lock_guard lock(cache().mutex);
        auto& idle = cache().idle;
        idle.splice(idle.begin(), own_);
        if (idle.size() > kMaxIdle) own_.splice(own_.end(), idle, std::prev(idle.end()));
    }

    Transformation* operator->() { return &own_.front(); }

  private:
    struct Cache {
        std::mutex mutex;
        std::list<Transformation> idle;  // most recently used first
    };
    static Cache& cache() {
        static auto* const shared = new Cache;
        return *shared;
    }

    std::list<Transformation> own_;
};

}  // namespace

std::span<const ReferenceSystem> built_in_systems() {
    static const auto* const all = [] {
        const Unmetered unmetered;
        auto* systems = new std::vector<ReferenceSystem>;
        for (std::string_view text = kPostgisSystems; !text.empty();) {
            std::string_view line = take_field(text, '\n');
            ReferenceSystem system{take_number_field<std::int32_t>(line), take_field(line, '\t'),
                                   take_field(line, '\t'), take_field(line, '\t')};
            if (!line.empty())
                system.spheroid = {take_number_field<double>(line),
                                   take_number_field<double>(line)};
            systems->push_back(system);
        }
        return systems;
    }();
    return *all;
}

const ReferenceSystem* find_built_in_system(std::int32_t srid) {
    const std::span<const ReferenceSystem> all = built_in_systems();
    const auto found = std::ranges::lower_bound(all, srid, {}, &ReferenceSystem::srid);
    return found != all.end() && found->srid == srid ? &*found : nullptr;
}

std::string built_in_definition(std::int32_t srid) {
    const ReferenceSystem* system = find_built_in_system(srid);
    if (!system) fail("SRID {} is not in spatial_ref_sys", srid);
    return fmt::format("{}:{}", system->authority, srid);
}

void transform(Geometry& geometry, const std::string& from, const std::string& to) {
    constexpr std::size_t kMaxDefinitionBytes = 16 * 1024, kPointsBetweenStops = 256;
    if (std::max(from.size(), to.size()) > kMaxDefinitionBytes)
        fail(error(SqlState::kProgramLimitExceeded,
                   "the definition of a reference system exceeds {} bytes", kMaxDefinitionBytes));
    BorrowedTransformation transformation(from, to);
    each_sequence(geometry, [&](Geometry& sequence) {
        for (std::span<Position> rest = sequence.points; !rest.empty();) {
            stop_point();
            const Unmetered unmetered;
            const std::size_t count = std::min(rest.size(), kPointsBetweenStops);
            transformation->apply(std::exchange(rest, rest.subspan(count)).first(count),
                                  geometry.has_z);
        }
    });
}

std::string_view proj_version() {
    return installation().version;
}

}  // namespace aerolith::postgis
