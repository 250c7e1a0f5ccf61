// Package packages resolves the dependencies of functions, and installs them, with uv.
//
// No code of a package runs here. uv takes only wheels, from checked text, and never sees an environment that has packages.
// The cache may be shared by executors of one user. All of it lies in the folder belfry-packages:
//
//	environments/KEY  a virtual environment for one lock and one Python; complete, and never changed
//	tmp/              builds in progress, and their locks
//	uv/               uv's own cache
package packages
