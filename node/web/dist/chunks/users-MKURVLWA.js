import{c as r,d as m,e as p,f as t,g as e}from"./chunk-GKOFYAJS.js";import"./chunk-XS44YGFN.js";import"./chunk-NFUQBC5B.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
