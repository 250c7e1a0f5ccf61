import{c as r,d as m,e as p,f as t,g as e}from"./chunk-H5E4SPGR.js";import"./chunk-DO7DEEDE.js";import"./chunk-QXMFK3Z5.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
