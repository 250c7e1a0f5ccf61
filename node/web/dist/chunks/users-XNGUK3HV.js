import{c as r,d as m,e as p,f as t,g as e}from"./chunk-JYZ6XGDQ.js";import"./chunk-US372J3F.js";import"./chunk-HUVV3AOH.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
