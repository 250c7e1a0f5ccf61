import{c as r,d as m,e as p,f as t,g as e}from"./chunk-RTCNY7PW.js";import"./chunk-S3IHYVE4.js";import"./chunk-SFYAOFJT.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
