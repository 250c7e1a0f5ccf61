import{c as r,d as m,e as p,f as t,g as e}from"./chunk-CTV2NHWH.js";import"./chunk-RLMSH4VI.js";import"./chunk-GP7PYHRR.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
