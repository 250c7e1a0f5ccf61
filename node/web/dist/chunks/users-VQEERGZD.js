import{c as r,d as m,e as p,f as t,g as e}from"./chunk-QX2H6JAT.js";import"./chunk-677UZL3S.js";import"./chunk-MV2RHGJB.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
