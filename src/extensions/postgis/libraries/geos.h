#pragma once

#define GEOS_USE_ONLY_R_API
#include <geos_c.h>

#include <exception>
#include <memory>

#include "extensions/postgis/model/geometry.h"

namespace aerolith::postgis {

/// A context of the GEOS library. Its calls can be cancelled and paused at each allocation, and their memory is charged
/// to the statement. An error of GEOS becomes a Failure. It must outlive its objects. Not thread-safe.
class Geos {
  public:
    template <auto destroy>
    struct Deleter {
        GEOSContextHandle_t context = nullptr;
        template <class T>
        void operator()(T* object) const {
            destroy(context, object);
        }
    };
    template <class T, auto destroy>
    using Owned = std::unique_ptr<T, Deleter<destroy>>;
    using Shape = Owned<GEOSGeometry, GEOSGeom_destroy_r>;
    using Prepared = Owned<const GEOSPreparedGeometry, GEOSPreparedGeom_destroy_r>;

    /// GEOS assumes that products of its numbers neither overflow nor underflow, and can corrupt memory otherwise. This
    /// class therefore limits every coordinate and every argument of type double.
    static constexpr double kMaxMagnitude = 1e60;

    Geos();
    Geos(const Geos&) = delete;
    ~Geos() { GEOS_finish_r(context_); }

    /// Calls a function of GEOS with the context and `arguments`. An Owned argument is passed as its pointer.
    template <class Function, class... Args>
    auto call(Function function, const Args&... arguments) {
        const auto result = function(context_, unwrapped(arguments)...);
        if (has_failed_) raise();
        return result;
    }
    /// Like call(), for a function that returns a new object, which `destroy` frees.
    template <auto destroy = GEOSGeom_destroy_r, class Function, class... Args>
    auto make(Function function, const Args&... arguments) {
        auto* object = call(function, arguments...);
        if (!object) fail("GEOS returned no result");
        return own<destroy>(object);
    }
    template <auto destroy = GEOSGeom_destroy_r, class T>
    Owned<T, destroy> own(T* object) {
        return Owned<T, destroy>(object, {context_});
    }
    /// Returns the result of a function that takes a geometry and `arguments`, and returns a geometry.
    template <class Function, class... Args>
    Geometry apply(Function function, const Geometry& geometry, const Args&... arguments) {
        return geometry_of(make(function, shape_of(geometry), arguments...).get(), geometry);
    }

    /// Converts a geometry, without M and empty parts, and with arcs as line segments.
    Shape shape_of(const Geometry& geometry) { return convert(geometry, geometry.has_z); }
    /// Converts a result. It gets the SRID of `model`, and has Z if both have.
    Geometry geometry_of(const GEOSGeometry* shape, const Geometry& model);

  private:
    template <class T>
    static const T& unwrapped(const T& argument) {
        return argument;
    }
    static double unwrapped(double argument) { return in_safe_range(argument); }
    template <class T, class Destroy>
    static T* unwrapped(const std::unique_ptr<T, Destroy>& argument) {
        return argument.get();
    }

    /// Fails for NaN and beyond kMaxMagnitude, and returns 0 below its inverse.
    static double in_safe_range(double number);
    static void note_error(const char* message, void* self) noexcept;
    [[noreturn]] void raise();
    Shape convert(const Geometry& geometry, bool has_z);
    Shape convert_sequence(const Positions& points, bool has_z,
                           GEOSGeometry* (*create)(GEOSContextHandle_t, GEOSCoordSequence*));
    Geometry convert(const GEOSGeometry* shape, const Geometry& model);

    GEOSContextHandle_t context_ = nullptr;
    bool has_failed_ = false;
    std::exception_ptr exception_;
    char message_[256];
};

}  // namespace aerolith::postgis
